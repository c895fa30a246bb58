#!/usr/bin/env node
import Module from 'node:module'
import { UsageError } from '../simulator/kernel/errors.ts'
import { declareProgram } from './declarations/program.ts'
import { type ExitCode, exitCodes } from './exit-codes.ts'

// Node.js 22.1+ can cache compiled modules between invocations, which saves a quarter of the load
// time.
const { enableCompileCache } = Module as typeof Module & {
  readonly enableCompileCache?: () => unknown
}
enableCompileCache?.()

// A static `import` would load commander before the compile cache is enabled.
const { Command, CommanderError } = Module.createRequire(import.meta.url)(
  'commander',
) as typeof import('commander')

const program = declareProgram(new Command())

// A closed pipe (`| head`) is not an error and does not change the result.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
  })

process.on('exit', reportEarlyExit)
try {
  await program.parseAsync()
} catch (error) {
  process.exitCode = reportError(error)
}
process.off('exit', reportEarlyExit)

/**
 * Reports a command that exited before its verdict, so that it neither ends silently nor uses a
 * verdict's exit code.
 */
function reportEarlyExit(code: number): void {
  if (code === exitCodes.interrupted) return
  console.error(
    `The process ended with code ${code} before the command had finished. Look in your files for a call of process.exit, an uncaught error, or a top-level await that never settles.`,
  )
  process.exitCode = exitCodes.usage
}

function reportError(error: unknown): ExitCode {
  // Commander has already printed the error or the help text.
  if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.ok : exitCodes.usage
  if (error instanceof UsageError) {
    console.error(error.message)
    return exitCodes.usage
  }
  console.error(`Internal error: ${error instanceof Error ? error.stack : String(error)}`)
  return exitCodes.internal
}
