import { UsageError } from '../../simulator/kernel/errors.ts'
import { formatTime, type Micros, parseTime } from '../../simulator/kernel/time.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import { describeEvent } from '../../simulator/trace/transcript.ts'

/**
 * Where to stop a run: at a time in µs, after a 1-based event number, or after the first event
 * whose description contains `text`.
 */
export type Breakpoint =
  { readonly at: Micros } | { readonly event: number } | { readonly text: string }

/**
 * Parses a time (`412ms`), a transcript line number (`#120`) or text to search for in the
 * transcript.
 * @throws UsageError for empty text, or a number with neither a unit nor `#`.
 */
export function parseBreakpoint(text: string): Breakpoint {
  const event = /^#(\d+)$/.exec(text.trim())?.[1]
  if (event !== undefined && Number(event) >= 1) return { event: Number(event) }
  if (/^[\d.]+\s*(us|µs|ms|s|m|min|h)$/.test(text.trim())) return { at: parseTime(text) }
  if (text.trim() === '' || /^#?[\d.]+$/.test(text.trim()))
    throw new UsageError(
      `Expected a time such as 412ms, an event such as '#120', or text from one such as 'n2 crashes', got '${text}'.`,
    )
  return { text: normalizeWhitespace(text) }
}

/**
 * Advances a recorded run up to and including a breakpoint.
 * @throws UsageError if the run ends before that event.
 */
export function runTo(simulation: Simulation, breakpoint: Breakpoint): void {
  if ('at' in breakpoint) {
    simulation.runUntil(breakpoint.at)
    return
  }
  // The run's event log.
  const journal = simulation.journal!
  let scannedCount = 0
  const isReached = () => {
    if ('event' in breakpoint) return journal.length >= breakpoint.event
    for (; scannedCount < journal.length; scannedCount++)
      if (normalizeWhitespace(describeEvent(journal.at(scannedCount)!)).includes(breakpoint.text))
        return true
    return false
  }
  // Boot the nodes without handling any event.
  simulation.runUntil(-1)
  do if (isReached()) return
  while (simulation.step())
  // Some violations are reported only when the run finishes.
  simulation.finish()
  if (isReached()) return
  const runSummary = `it has ${journal.length} events, and ends after ${formatTime(simulation.now)}`
  throw new UsageError(
    'event' in breakpoint
      ? `Expected the run to reach event #${breakpoint.event}, but ${runSummary}.`
      : `Expected an event of the run to read '${breakpoint.text}', but none does; ${runSummary}.`,
  )
}

function normalizeWhitespace(text: string): string {
  return text.trim().replace(/\s+/g, ' ')
}
