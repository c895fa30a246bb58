/** The abort reason of {@link createInterruptSignal} when standard output was closed. */
export const STDOUT_CLOSED = 'nobody reads standard output'

/**
 * Returns a signal that aborts on Ctrl-C (a second one ends the process) or when standard output is
 * closed (`run --json | head`, detected on the next write). In both cases the command stops
 * gracefully: it saves its failures and its exit code reflects them, which scripts that use
 * `pipefail` rely on.
 */
export function createInterruptSignal(
  interrupt: AbortController = new AbortController(),
): AbortSignal {
  process.once('SIGINT', () => interrupt.abort())
  process.stdout.once('error', () => interrupt.abort(STDOUT_CLOSED))
  return interrupt.signal
}
