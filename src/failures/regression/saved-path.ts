// Decides whether a run that passes has reached the situation of a saved failure. A fix changes the
// run too, so only what led to the failure is compared, and not what followed its last fault. Both
// functions return a clause that says what is missing, or `null` if the situation was reached.

import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { FailureRecord } from '../replay/failure-record.ts'
import { findDivergence } from '../replay/prefix-hashes.ts'
import {
  describeSend,
  identifySend,
  listPinnedMessages,
  listSends,
  type NamedSend,
} from '../schedules/named-sends.ts'
import { milestonesMax } from '../schedules/schedule.ts'

/** Not every fault of a long plan matters, so this fraction of the milestones may be missed. */
const missedFractionMax = 1 / 4

export function compareMilestones(
  milestones: readonly NamedSend[],
  { calls = [] }: Run,
  pinnedReplies: readonly NamedSend[],
): string | null {
  // Unless they are a sample, the milestones include every pinned reply of the saved run.
  const isMilestone = ({ from, to, name }: NamedSend) =>
    milestones.some(
      (it) => it.from === from && it.to === to && it.name === name && it.phase === 'reply',
    )
  const stray = milestones.length < milestonesMax && pinnedReplies.find((it) => !isMilestone(it))
  if (stray) return `the loss or delay of another message now hits ${describeSend(stray)}`
  const times = new Map(listSends(calls).map((send) => [identifySend(send), send.at]))
  const misses = milestones.flatMap((send, index) => {
    const at = times.get(identifySend(send))
    if (at === undefined) return `${describeSend(send)} is no longer sent`
    const previous = milestones[index - 1]
    const isReordered =
      previous !== undefined &&
      previous.at < send.at &&
      at < (times.get(identifySend(previous)) ?? 0)
    return isReordered ? `${describeSend(send)} now precedes ${describeSend(previous)}` : []
  })
  return misses.length > missedFractionMax * milestones.length ? misses[0]! : null
}

/**
 * For a failure without a schedule. The run must be the saved one up to its last fault or pinned
 * message or, if it has none, for half of its events. A token's run must meet both conditions.
 */
export function comparePrefixHashes(
  scenario: Scenario,
  { plan, trail, fromToken }: FailureRecord,
): string | null {
  const reason = 'its run has changed, and it was saved without the names of its messages'
  if (trail === undefined) return reason
  const run = new Simulation(scenario, { plan, record: true, recordSent: true }).run()
  const { events } = run.trace!
  const divergence = findDivergence(trail, events)
  if (divergence === null) return null
  // A file gets the benefit of the doubt, because its warning can fail a test that has passed so far.
  const isStrict = fromToken !== undefined
  const position = divergence.sharedEvents + (isStrict ? 0 : divergence.rangeLength)
  const sharesHalf = 2 * position > trail.events
  if (isStrict && !sharesHalf) return reason
  // A plan that was not shrunk also lists the faults that would have followed the violation.
  if (position >= (1 - missedFractionMax) * trail.events) return null
  const divergedAt = events.at(Math.min(position, events.length) - 1)?.at ?? 0
  const disturbances = [...plan.faults, ...listPinnedMessages(run)].filter(({ at }) => at > 0)
  const isReached =
    disturbances.length > 0 ? disturbances.every(({ at }) => at <= divergedAt) : sharesHalf
  return isReached ? null : reason
}
