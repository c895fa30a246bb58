import type { Verdict } from '../../search/campaign/verdict.ts'

/** The signals that stop a command gracefully: Ctrl-C, and that of CI and job schedulers. */
const interruptSignals = ['SIGINT', 'SIGTERM'] as const

/** The abort reason of {@link createInterruptSignal} when standard output was closed. */
export const STDOUT_CLOSED = 'nobody reads standard output'

const interrupts = new Set<AbortController>()
let isTerminated = false

/** How long the user's own timers and sockets may keep a finished command alive after SIGTERM. */
const lingerMs = 1_000

/**
 * Returns a signal that aborts on Ctrl-C (a second one ends the process) or SIGTERM, with that name
 * as its reason, or when standard output is closed (`run --json | head`, detected on the next
 * write). In each case the command stops gracefully: it saves its failures and its exit code
 * reflects them, which scripts that use `pipefail` rely on.
 */
export function createInterruptSignal(interrupt = new AbortController()): AbortSignal {
  interrupts.add(interrupt)
  for (const name of interruptSignals) process.off(name, onSignal).on(name, onSignal)
  process.stdout.once('error', () => interrupt.abort(STDOUT_CLOSED))
  return interrupt.signal
}

function onSignal(name: NodeJS.Signals): void {
  // One SIGTERM may arrive twice: `timeout` sends it to the process, and then to its group.
  if (name === 'SIGTERM') isTerminated = true
  else process.off(name, onSignal)
  for (const interrupt of interrupts) interrupt.abort(name)
}

/** Lets signals end the process again, once its command has finished. */
export function releaseInterrupts(): void {
  if (isTerminated) setTimeout(() => process.exit(), lingerMs).unref()
  else for (const name of interruptSignals) process.off(name, onSignal)
  interrupts.clear()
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
  /** Invalid usage, or output that cannot be written. */
  usage: 64,
  /** Internal error. */
  internal: 70,
  /** With --expect-pass, any result other than pass or fail. `git bisect run` skips the commit. */
  bisectSkip: 125,
  /** Stopped by Ctrl-C or SIGTERM. */
  interrupted: 130,
} as const

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes]

export const exitCodesByVerdict: Readonly<Record<Verdict, ExitCode>> = {
  passed: exitCodes.ok,
  failed: exitCodes.violated,
  undecided: exitCodes.undecided,
}
