// What reports say about changes of membership.

import { formatRoundedTime } from '../../../../../failures/explain/event-text.ts'
import { sortBy } from '../../../../../simulator/data/collections.ts'
import { formatTime, type Micros } from '../../../../../simulator/kernel/time.ts'
import type { Suite } from '../settings.ts'
import type { Step } from '../steps.ts'
import { type Change, type ChangeCall, isComplete } from './members.ts'

const earlyReturnAdvice =
  'addServer must not return before the new server can take requests, nor removeServer before the old one can be switched off without loss.'

/** For example: addServer(n1, "n4"). */
export function formatChangeCall({ method, name }: Change, server: string): string {
  return `${method}(${server}, "${name}")`
}

/** All calls of a change take one line, so that no change is left out. */
export function describeChanges(changes: readonly Change[]): string[] {
  const events = changes.flatMap((change) => {
    const { method, name, begunAt, calls, switchedOffAt } = change
    return [
      ...(method === 'addServer' ? [{ at: begunAt, text: `${name} starts.` }] : []),
      ...(calls.length > 0 ? [{ at: calls[0]!.invokedAt, text: describeCalls(change) }] : []),
      ...(switchedOffAt === undefined
        ? []
        : [{ at: switchedOffAt, text: `${name} is switched off.` }]),
    ]
  })
  const lines = sortBy(events, ({ at }) => at).map(
    ({ at, text }) => `  At ${formatRoundedTime(at)}, ${text}`,
  )
  return lines.length > 0 ? ['The changes of membership:', ...lines] : []
}

/**
 * It never suggests `overlappingChanges: false`. A run cannot tell a store that expects one change at
 * a time from one that mishandles a revoked change, and the switch would hide that bug.
 */
export function listChangeAdvice(changes: readonly Change[]): string[] {
  const hasReturned = changes.some(({ calls }) => findReturn(calls) !== undefined)
  return hasReturned ? [earlyReturnAdvice] : []
}

export function describeUnfinishedChange(change: Change, deadline: Micros): string {
  return [
    `No ${change.method} returns within ${formatTime(deadline)}, even without faults:`,
    `  At ${formatRoundedTime(change.calls[0]!.invokedAt)}, ${describeCalls(change)}`,
    `Check the request in ${change.method}, and that it also returns if the change is already made. If the store needs longer, raise the option deadline.`,
  ].join('\n')
}

/** Returns a clause that says why the steps of a saved failure no longer make all their changes. */
export function explainSkippedChanges(
  steps: readonly Step[],
  { adapter, tolerates }: Suite,
): string | undefined {
  const has = (wanted: Step['type']) => steps.some(({ type }) => type === wanted)
  if (has('start-server') && adapter.addServer === undefined)
    return 'it adds a server, and the adapter has no addServer'
  if (has('select-leaver') && adapter.removeServer === undefined)
    return 'it removes a server, and the adapter has no removeServer'
  if (steps.some((step) => 'overlaps' in step) && tolerates.overlappingChanges === false)
    return 'it has overlapping changes, and tolerates.overlappingChanges is false'
  return undefined
}

function findReturn(calls: readonly ChangeCall[]): ChangeCall | undefined {
  return calls.find(({ returnedAt }) => returnedAt !== undefined)
}

function describeCalls(change: Change): string {
  const [first, ...repetitions] = change.calls as [ChangeCall, ...ChangeCall[]]
  const sentence = `${formatChangeCall(change, first.server)} is called, and ${describeOutcome(first)}.`
  if (repetitions.length === 0) return sentence
  const subject =
    first.returnedAt !== undefined && !first.isConclusive
      ? 'Because another change may undo it, it'
      : 'It'
  const count = repetitions.length === 1 ? 'once' : `${repetitions.length} times`
  const describeRepetition = (call: ChangeCall) =>
    `${formatChangeCall(change, call.server)} at ${formatRoundedTime(call.invokedAt)} ${describeOutcome(call)}`
  // A removal takes effect for the suite at its first return, and an addition at the conclusive one.
  const conclusive = isComplete(change) && findReturn(repetitions.filter((it) => it.isConclusive))
  const shown = new Set([findReturn(repetitions), conclusive || repetitions.at(-1)])
  const outcomes = repetitions.filter((call) => shown.has(call)).map(describeRepetition)
  return `${sentence} ${subject} is repeated ${count}: ${outcomes.join(', and ')}.`
}

function describeOutcome({ returnedAt, failedAt, error }: ChangeCall): string {
  if (error !== undefined)
    return `fails${failedAt === undefined ? '' : ` at ${formatRoundedTime(failedAt)}`} with ${error}`
  return returnedAt === undefined
    ? 'has not returned'
    : `returns at ${formatRoundedTime(returnedAt)}`
}
