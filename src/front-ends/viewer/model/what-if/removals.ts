// Removes entries of a plan, as `replay --without` does. A removal names its entry by value and not
// by position, so it means the same whatever the other changes are.

import { describePin, listScriptEntries } from '../../../../failures/plans/script.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import { serialize } from '../../../../simulator/data/serialize.ts'
import { describeFault, describeTimedFault } from '../../../../simulator/faults/describe.ts'
import type { Fault, TimedFault } from '../../../../simulator/faults/fault.ts'
import type { Plan } from '../../../../simulator/simulation/scenario/plan.ts'
import type { Pin } from '../../../../simulator/simulation/transport/pinned-network.ts'
import type { Flight } from '../flights.ts'
import type { ShownRun } from '../shown-run.ts'
import type { Timeline } from '../timeline.ts'
import { findPinnedMessage } from './pins.ts'

export type Removal = { readonly type: 'remove' } & (
  | { readonly kind: 'fault'; readonly entry: TimedFault }
  /** A conditional fault or a trigger, by its index in the scenario's faults. */
  | { readonly kind: 'condition'; readonly entry: number }
  | { readonly kind: 'pin'; readonly entry: Pin }
)

export function applyRemovals(plan: Plan, removals: readonly Removal[]): Plan {
  const keep = <Entry>(entries: readonly Entry[]) =>
    entries.filter((entry) => !removals.some((removal) => equal(removal.entry, entry)))
  const { faults, conditions, network, pins } = plan
  return {
    ...plan,
    faults: keep(faults),
    conditions: keep(conditions),
    ...(network && { network: { ...network, pins: keep(network.pins) } }),
    ...(pins && { pins: keep(pins) }),
  }
}

/** Lists the faults of a plan, with the pins that do more than delay a message. */
export function listRemovals(plan: Plan): Removal[] {
  const { fault, condition, pin } = listScriptEntries(plan)
  const type = 'remove'
  return [
    ...fault.map((entry): Removal => ({ type, kind: 'fault', entry })),
    ...condition.map((entry): Removal => ({ type, kind: 'condition', entry })),
    ...pin
      .filter(({ arrivals, damage, fails }) => arrivals.length !== 1 || (damage ?? fails) != null)
      .map((entry): Removal => ({ type, kind: 'pin', entry })),
  ]
}

/** Lists the pins that only shorten an explained run. Its summary does not count them as faults. */
export function listShorteningPins(plan: Plan, necessary: readonly string[]): Removal[] {
  return listScriptEntries(plan)
    .pin.filter((_, index) => plan.steering && !necessary.includes(`pin#${index + 1}`))
    .map((entry) => ({ type: 'remove', kind: 'pin', entry }))
}

/** Describes the entry that is removed. */
export function describeRemoval(removal: Removal, { live, recording }: ShownRun): string {
  if (removal.kind === 'fault') return describeTimedFault(removal.entry)
  if (removal.kind === 'pin') {
    const type = findPinnedMessage(recording, removal.entry)?.message.type
    return describePin(removal.entry, type && `#${removal.entry.nth} (${type})`)
  }
  const [condition] = live?.conditions({ ...recording.plan, conditions: [removal.entry] }) ?? []
  if (condition === undefined) return `faults[${removal.entry}] of the scenario`
  return 'trigger' in condition
    ? `the faults of ${condition.trigger}`
    : `on its condition, ${describeFault(condition.fault)}`
}

/**
 * Lists the entries of the plan that may have injected the fault with which an event has to do.
 * A run does not record which trigger has fired, so there may be several.
 */
export function listFaultRemovals(run: ShownRun, event: number): Removal[] {
  const { timeline, recording, live } = run
  const entry = findFaultEntry(timeline, event)
  if (entry === undefined) return []
  // A fault that was read from a file lacks its predicate.
  const injected = serialize(timeline.detail(entry))
  const isInjected = (fault: unknown) => serialize(fault) === injected
  const timed = recording.plan.faults.find(({ at, fault }) =>
    fault.type === 'call'
      ? isInjected(fault) || isInjected(fault.action)
      : at === timeline.times[entry] && isInjected(fault),
  )
  if (timed !== undefined) return [{ type: 'remove', kind: 'fault', entry: timed }]
  const conditions = live?.conditions(recording.plan) ?? []
  const own = conditions.filter((each) => 'fault' in each && isInjected(each.fault))
  return (own.length > 0 ? own : conditions.filter((each) => 'trigger' in each)).map(
    ({ index }) => ({ type: 'remove', kind: 'condition', entry: index }),
  )
}

/** The entry of the fault that an event is, ends or is caused by. */
function findFaultEntry(timeline: Timeline, event: number): number | undefined {
  if (timeline.kind(event) === 'fault-end')
    return timeline
      .listEntries('fault')
      .findLast((entry) => entry < event && equal(timeline.detail(entry), timeline.detail(event)))
  return [event, timeline.entryCauses[event]!].find(
    (entry) => entry >= 0 && timeline.kind(entry) === 'fault',
  )
}

/** Lists the faults that keep a lost message from arriving. */
export function listLossRemovals(run: ShownRun, { from, to, end }: Flight): Removal[] {
  const { timeline, bands } = run
  const { reason } = timeline.detail(end) as { reason: string }
  const listActive = (entry: number) =>
    bands.filter(({ startEntry, endEntry }) => startEntry <= entry && (endEntry ?? entry) >= entry)
  const obstacles = listActive(end).flatMap((band) => {
    const { kind, nodes, sides, startEntry } = band
    const [hasSender, hasRecipient] = [nodes.includes(from), nodes.includes(to)]
    if (reason === 'loss') return kind === 'link' && (hasSender || hasRecipient) ? band : []
    if (kind === 'cut')
      return hasSender && hasRecipient && sides!.get(from) !== sides!.get(to) ? band : []
    if (kind !== 'down' || !(hasRecipient || (hasSender && reason === 'cut in flight'))) return []
    // A node halts if its disk fails.
    const disks = listActive(startEntry).filter((other) => other.kind === 'disk')
    return [band, ...disks.filter((disk) => disk.nodes[0] === nodes[0])]
  })
  const callFaults = timeline
    .listEntries('fault')
    .filter((entry) => timeline.times[entry] === timeline.times[end])
    .filter((entry) => (timeline.detail(entry) as Fault).type === 'call')
  return [...obstacles.map(({ startEntry }) => startEntry), ...callFaults].flatMap((entry) =>
    listFaultRemovals(run, entry),
  )
}
