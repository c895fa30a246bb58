import type { Verdict } from '../explore/verdict.ts'

/** The abort reason of {@link createInterruptSignal} when standard output was closed. */
export const STDOUT_CLOSED = 'nobody reads standard output'

/**
 * Returns a signal that aborts on Ctrl-C (a second one ends the process) or when standard output is
 * closed (`run --json | head`, detected on the next write). In both cases the command stops
 * gracefully: it saves its failures and its exit code reflects them, which scripts that use
 * `pipefail` rely on.
 */
export function createInterruptSignal(interrupt = new AbortController()): AbortSignal {
  process.once('SIGINT', () => interrupt.abort())
  process.stdout.once('error', () => interrupt.abort(STDOUT_CLOSED))
  return interrupt.signal
}

/** Process exit codes of the command line. */
export const exitCodes = {
  /** Every scenario passed. */
  ok: 0,
  /** A property was violated, or an expected violation did not occur. */
  violated: 1,
  /** No verdict within the budget, or the runs did not check what the scenario lists. */
  undecided: 2,
  /** Two runs of one seed diverged, or a saved failure replayed differently. */
  nondeterministic: 3,
  /** Invalid usage. */
  usage: 64,
  /** Internal error. */
  internal: 70,
  /** With --expect-pass, any result other than pass or fail. `git bisect run` skips the commit. */
  bisectSkip: 125,
  /** Stopped by Ctrl-C. */
  interrupted: 130,
} as const

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes]

export const exitCodesByVerdict: Readonly<Record<Verdict, ExitCode>> = {
  passed: exitCodes.ok,
  failed: exitCodes.violated,
  undecided: exitCodes.undecided,
}
