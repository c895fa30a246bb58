#!/usr/bin/env node
import Module from 'node:module'
import { version } from '../corpus/version.ts'
import { UsageError } from '../kernel/errors.ts'
import { addRunning } from './declarations/campaign-commands.ts'
import { addExamining } from './declarations/debugging-commands.ts'
import { addLearning } from './declarations/learning-commands.ts'
import { addRecords } from './declarations/record-commands.ts'
import { type ExitCode, exitCodes } from './exit-codes.ts'

// Node keeps compiled modules for the next command, from 22.1 on: a quarter of what loading them takes.
const { enableCompileCache } = Module as typeof Module & { readonly enableCompileCache?: () => unknown }
enableCompileCache?.()

// Not by `import`, which would load it before the cache is on.
const { Command, CommanderError } = Module.createRequire(import.meta.url)(
  'commander',
) as typeof import('commander')

const program = new Command('lightcone')
  .description('Simulates distributed systems: virtual time, injected faults, seeds that replay to the byte.')
  .version(version)
  .exitOverride()
  .showSuggestionAfterError()
  .addHelpText('after', '\nTo begin with: npx lightcone demo')

addLearning(program)
addRunning(program)
addExamining(program)
addRecords(program)

// A reader that has seen enough (| head) is no error, and changes no result.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
  })

process.on('exit', reportEarlyExit)
try {
  await program.parseAsync()
} catch (error) {
  process.exitCode = reported(error)
}
process.off('exit', reportEarlyExit)

/**
 * Keeps a command that never reached its verdict from ending silently, or with a verdict's code.
 */
function reportEarlyExit(code: number): void {
  if (code === exitCodes.interrupted) return
  console.error(
    `The process ended with code ${code} before the command had finished. Look in your files for a call of process.exit, an uncaught error, or a top-level await that never settles.`,
  )
  process.exitCode = exitCodes.usage
}

function reported(error: unknown): ExitCode {
  // Commander has printed its sentence, or the help that was asked for.
  if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.ok : exitCodes.usage
  if (error instanceof UsageError) {
    console.error(error.message)
    return exitCodes.usage
  }
  console.error(`A mistake of lightcone's own: ${error instanceof Error ? error.stack : String(error)}`)
  return exitCodes.internal
}
