// A node that waits in vain times out and asks again, many times over. Such steps are counted on
// the first of them, also if each raises a counter. A count ends when its node starts again.

import type { AnnotatedRun, RecordedEvent } from '../../../failures/explain/causal-trace.ts'
import { isIncrement } from '../../../failures/explain/timeline/state-text.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { isPartOfStep } from '../../../simulator/trace/message-order.ts'

/** An event that may stand for later ones that differ only in their senders. */
export interface FoldedEvent extends RecordedEvent {
  readonly repetitions?: TraceEvent[]
}

/**
 * Folds the timeouts and deliveries that change only counters. Stops once it has more than `countMax`.
 * @param marked The index of an event that must stay.
 */
export function foldRepeatedSteps(
  events: readonly RecordedEvent[],
  run: AnnotatedRun,
  countMax: number,
  marked?: number,
): FoldedEvent[] {
  const kept: FoldedEvent[] = []
  /** By node: the positions in `kept` of the events whose counts may still grow. */
  const counting = new Map<string | null, number[]>()
  for (const each of events) {
    if (kept.length > countMax) break
    const { index, kind, node } = each.event
    if (kind === 'boot') counting.delete(node)
    if (index !== marked && isFoldable(each, run)) {
      const positions = getOrCreate(counting, node, () => [])
      const position = positions.find((candidate) => isRepetition(kept[candidate]!, each))
      if (position !== undefined) {
        kept[position] = addRepetition(kept[position]!, each)
        continue
      }
      positions.push(kept.length)
    }
    kept.push(each)
  }
  return kept
}

function isFoldable(
  { event, changes, hasKnownChanges }: RecordedEvent,
  run: AnnotatedRun,
): boolean {
  if (event.kind !== 'deliver' && event.kind !== 'timeout') return false
  // An output or a violation has a line of its own, which needs that of its step.
  const next = run.events[event.index + 1]?.event
  const hasSequel = next?.at === event.at && (next.kind === 'violation' || isPartOfStep(next.kind))
  return hasKnownChanges && changes.every(isIncrement) && !hasSequel
}

function isRepetition(first: RecordedEvent, next: RecordedEvent): boolean {
  const listContents = ({ event, sends, changes }: RecordedEvent, end: 'before' | 'after') => [
    [event.kind, event.detail],
    sends.map(({ to, message }) => [to, message]),
    changes.map((change) => [change.path, change[end]]),
  ]
  return equal(listContents(first, 'after'), listContents(next, 'before'))
}

function addRepetition(first: FoldedEvent, { event, changes }: RecordedEvent): FoldedEvent {
  const { repetitions = [] } = first
  repetitions.push(event)
  return {
    ...first,
    changes: changes.map((change, index) => ({ ...change, before: first.changes[index]!.before })),
    repetitions,
  }
}
