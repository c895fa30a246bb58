import { ProcessFailure, UsageError } from '../../simulator/kernel/errors.ts'
import type { Exit } from './supervisor.ts'

const quoteLengthMax = 300
const stderrLinesMax = 24
/** The line in which Go, Rust, Python, Java or Node.js states why a program ends. */
const causePattern = /^(?:panic: |fatal error: |thread .* panicked |[\w.]*(?:Error|Exception)\b)/

/** Creates an error that ends the command. Any other error of a handler is a violation. */
export function createRunError(message: string): UsageError {
  return new UsageError(message, { code: 'unsupported-feature' })
}

export function quote(text: string): string {
  return text.length > quoteLengthMax ? `${text.slice(0, quoteLengthMax)}…` : text
}

export function describeExit({ status }: Exit): string {
  return typeof status === 'number' ? `exited with code ${status}` : `was ended by ${status}`
}

/** Formats standard error as a block to append to a message; empty if there is none. */
export function formatStderr(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '')
  if (lines.length === 0) return ''
  // Python states the cause last, and most other languages first.
  if (lines.length > stderrLinesMax)
    lines.splice(stderrLinesMax / 2, lines.length - stderrLinesMax, '…')
  return `\nIts standard error:\n${lines.map((line) => `  ${quote(line)}`).join('\n')}`
}

/** Creates the error that violates `no-crash`. Its first line identifies the failure. */
export function createCrashError(exit: Exit, cwd: string): Error {
  // Folders, times, addresses and thread ids differ between processes and machines.
  const stderr = exit.stderr
    .replaceAll(`${cwd}/`, '')
    .replace(/\d{4}[-/]\d\d[-/]\d\d[ T][\d:.,+Z-]+ ?/g, '')
    .replace(/0x[0-9a-f]{6,}/g, '0x…')
    .replace(/ \(\d+\)(?= panicked)/g, '')
  const cause = stderr.split('\n').findLast((line) => causePattern.test(line))
  const output = `${cause ? `: ${quote(cause)}` : ''}${formatStderr(stderr)}`
  return new ProcessFailure(`the program ${describeExit(exit)}`, output)
}
