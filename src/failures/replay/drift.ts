import type { Journal } from '../../simulator/trace/journal.ts'
import { formatEventName } from './event-name.ts'
import { type FailureRecord, formatEventLine } from './failure-record.ts'
import { findDivergence } from './prefix-hashes.ts'

/** Where the replay of a saved failure diverges from the original run. */
export interface Drift {
  /** The first differing event lies between `from` and `to`, both 1-based and inclusive. */
  readonly from: number
  readonly to: number
  /** The names of the saved run's events in that range; empty if not stored or the run had ended. */
  readonly saved: readonly string[]
  /** The current run's events in that range; empty if it has ended. */
  readonly now: readonly string[]
  /** A human-readable description of the divergence. */
  readonly sentence: string
}

/**
 * Finds where a replay first diverges from the saved run; `null` if it does not, or if the record
 * has no `trail` (hashes of the saved run's prefixes).
 */
export function findDrift({ trail }: FailureRecord, events: Journal): Drift | null {
  if (trail === undefined) return null
  const divergence = findDivergence(trail, events)
  if (divergence === null) return null
  const { sharedEvents, rangeLength } = divergence
  const savedLines = trail.told ?? []
  const currentLines: string[] = []
  for (let index = sharedEvents; index < sharedEvents + rangeLength; index++) {
    const event = events.at(index)
    if (event !== undefined) currentLines.push(formatEventLine(event))
  }
  const saved = savedLines.slice(sharedEvents, sharedEvents + rangeLength)
  const from = sharedEvents + 1
  const to = Math.max(
    from,
    Math.min(sharedEvents + rangeLength, Math.max(events.length, trail.events)),
  )

  const location =
    from === to
      ? `The runs diverge at event #${from}`
      : `The runs diverge within events #${from} to #${to}`
  const firstEvent = events.at(sharedEvents)
  const hasSameName = firstEvent !== undefined && formatEventName(firstEvent) === saved[0]
  const savedEvents = hasSameName ? 'it had other contents' : quoteEvents('it was', saved)
  const savedText = sharedEvents >= trail.events ? 'the saved run had ended' : savedEvents
  const currentText =
    currentLines.length === 0 ? 'now the run ends' : quoteEvents('now it is', currentLines)
  const sentence = `${location}: ${[savedText, currentText].filter((part) => part !== null).join(', ')}.`
  return { from, to, saved, now: currentLines, sentence }
}

function quoteEvents(prefix: string, events: readonly string[]): string | null {
  if (events.length === 0) return null
  const shown = events.slice(0, 3).map((event) => `"${event}"`)
  return `${prefix} ${shown.join(', ')}${events.length > shown.length ? ', …' : ''}`
}
