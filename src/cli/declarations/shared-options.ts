import type { ExitCode } from '../exit-codes.ts'

/**
 * Ends the process with what the command came to. Each command is loaded when it is called for: the engine takes longer
 * to load than a help text to read.
 */
export function ending<Given extends unknown[]>(command: (...given: Given) => Promise<ExitCode>) {
  return async (...given: Given) => {
    process.exitCode = await command(...given)
  }
}

/** For options that may be given several times. */
export function collected(value: string, before: readonly string[]): string[] {
  return [...before, value]
}

/** The option of all commands that run handlers. */
export const stall = [
  '--stall <time>',
  'give up on a handler that does not return for so long',
  '10s',
] as const
