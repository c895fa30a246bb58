#!/usr/bin/env node
import { writeSync } from 'node:fs'
import Module from 'node:module'
import { createRejectionError, UsageError } from '../../simulator/kernel/errors.ts'
import { createRuntimeError, isOldNode } from '../../simulator/kernel/runtimes.ts'
import { declareProgram } from './declarations/program.ts'
import { type ExitCode, exitCodes, releaseInterrupts } from './exit-codes.ts'
import { clearProgressLines, eraseProgressLines } from './output/progress-line.ts'

// An old Node.js must get this far, so the static imports may not need a new one.
if (isOldNode(process.versions)) {
  console.error(createRuntimeError(process.versions, 'this command')!.message)
  process.exit(exitCodes.usage)
}

// Caching compiled modules between invocations saves a quarter of the load time.
Module.enableCompileCache()

/** The worker module with which each of these commands begins its work. */
const firstWorkerModules = new Map([
  ['run', 'run-worker'],
  ['replay', 'replay-worker'],
  ['explain', 'explain-worker'],
  ['verify', 'verify-worker'],
  ['diff', 'diff-worker'],
])

// The thread loads the engine while this one does.
const firstWorkerModule = firstWorkerModules.get(process.argv[2] ?? '')
if (firstWorkerModule !== undefined)
  await (await import('../../platform/runner/threads/first-thread.ts')).preloadFirstThread(
    firstWorkerModule,
  )

// A static `import` would load commander before the compile cache is enabled.
const { Command, CommanderError } = Module.createRequire(import.meta.url)(
  'commander',
) as typeof import('commander')

const program = declareProgram(new Command())
const command = program.commands.find((candidate) => candidate.name() === process.argv[2])
// Loaded in advance, because an exit handler cannot wait for an import.
const reporters = command?.options.some(({ long }) => long === '--reporter' || long === '--junit')
  ? await import('./reporters/command-error.ts')
  : null
const filter =
  command && (await import('../../platform/credentials/credential-filter.ts')).commandFilter
// A worker outlives changes to the code, which the main thread could not load again.
if (command !== undefined)
  (await import('../../platform/runner/threads/main-thread.ts')).allowFallback(
    command.name() === 'worker' ? null : printNotice,
  )

reportWriteErrors()

process.on('exit', reportEarlyExit).on('unhandledRejection', exitOnRejection)
try {
  await program.parseAsync()
} catch (error) {
  process.exitCode = reportError(error)
}
process.off('exit', reportEarlyExit).off('unhandledRejection', exitOnRejection)
releaseInterrupts()
// A real timer in the user's files may still throw, and must not leave a green report.
process.on('uncaughtExceptionMonitor', (error) => {
  if (!process.exitCode && process.listenerCount('uncaughtException') === 0)
    notifyReporters(String(error))
})
if (command !== undefined)
  await (await import('../../platform/runner/threads/first-thread.ts')).endFirstThread()

/**
 * Ends the process with the code of a usage error, whatever the verdict, if standard output or standard error
 * cannot be written. A closed pipe (`| head`) is not an error and does not change the result.
 */
function reportWriteErrors(): void {
  // A simulation may replace the functions of `fs`.
  const write = writeSync
  let hasFailed = false
  for (const stream of [process.stdout, process.stderr]) {
    // For a file, Node ignores a short write, which is all that a disk reports as it becomes full.
    // Ask Node what kind of stream it made, since `fstat` can fail for a standard handle on Windows.
    if (Object(stream)._type === 'fs')
      stream._write = (chunk: Buffer, _, done) => {
        try {
          for (let offset = 0; offset < chunk.length;) offset += write(stream.fd, chunk, offset)
        } catch (error) {
          return done(error as Error)
        }
        done()
      }
    stream.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code === 'EPIPE' || hasFailed) return
      hasFailed = true
      // `git bisect run` would take the code of a usage error for a violation.
      const exitCode = command?.opts().expectPass ? exitCodes.bisectSkip : exitCodes.usage
      process.on('exit', () => (process.exitCode = exitCode))
      if (stream === process.stdout)
        process.stderr.write(
          `Expected to write to standard output, but that failed (${message}).\n`,
        )
    })
  }
}

function exitOnRejection(reason: unknown): never {
  process.off('exit', reportEarlyExit)
  return process.exit(reportError(createRejectionError(reason)))
}

/**
 * Reports a command that exited before its verdict, so that it neither ends silently nor uses a
 * verdict's exit code.
 */
function reportEarlyExit(code: number): void {
  if (code === exitCodes.interrupted) return
  printError(
    `The process ended with code ${code} before the command had finished. Look in your files for a call of process.exit, an uncaught error, or a top-level await that never settles.`,
  )
  process.exitCode = exitCodes.usage
}

function reportError(error: unknown): ExitCode {
  if (error instanceof CommanderError) {
    // Commander has already printed the error or the help text.
    if (error.exitCode === 0) return exitCodes.ok
    notifyReporters(error.message)
    return exitCodes.usage
  }
  const usageError =
    error instanceof UsageError ? error : createRuntimeError(process.versions, 'this command')
  if (usageError !== null) {
    printError(usageError.message)
    return exitCodes.usage
  }
  printError(`Internal error: ${error instanceof Error ? error.stack : String(error)}`)
  return exitCodes.internal
}

function printNotice(text: string): void {
  eraseProgressLines()
  console.error(filter!.hide(text))
}

function printError(text: string): void {
  const message = filter?.hideInReport(text) ?? text
  clearProgressLines()
  // After `process.exit` in a handler, the run still captures the console.
  process.stderr.write(`${message}\n`)
  notifyReporters(message)
}

function notifyReporters(message: string): void {
  reporters?.reportCommandError(command!.opts(), message)
}
