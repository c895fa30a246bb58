import { describePin } from '../../../../failures/plans/script.ts'
import type { LiveScenario } from '../../../../failures/recording/live-scenario.ts'
import type { Recording } from '../../../../failures/recording/recording.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import { describeTimedFault } from '../../../../simulator/faults/describe.ts'
import type { TimedFault } from '../../../../simulator/faults/fault.ts'
import { formatTime, type Micros } from '../../../../simulator/kernel/time.ts'
import type { Plan } from '../../../../simulator/simulation/scenario/plan.ts'
import type { Pin } from '../../../../simulator/simulation/transport/pinned-network.ts'
import type { ShownRun } from '../shown-run.ts'
import { createFuturePlan } from './future.ts'
import { findPinnedMessage } from './pins.ts'
import { applyRemovals, describeRemoval, type Removal } from './removals.ts'

/** A what-if change to a run. Plain JSON, so that it can be stored in the URL. */
export type Change =
  | { readonly type: 'inject'; readonly timed: TimedFault }
  | Removal
  /** Fixes the delays of the `nth` message on a link (`arrivals`, in µs; empty to drop it). */
  | { readonly type: 'pin'; readonly pin: Pin }
  /** Reseeds all random choices from time `at` (µs) on. */
  | { readonly type: 'chances'; readonly at: Micros; readonly seed: string }
  | { readonly type: 'seed'; readonly seed: string }

/**
 * Applies changes to a plan (all inputs of a run), using the runnable scenario `live`. A `seed`
 * change first replaces the plan with a newly generated one. The result runs to the scenario's end.
 */
export function applyChanges(baseline: Plan, changes: readonly Change[], live: LiveScenario): Plan {
  const removals = changes.filter((change) => change.type === 'remove')
  let plan = applyRemovals(live.extend(selectBasePlan(baseline, changes, live)), removals)
  for (const change of changes) {
    if (change.type !== 'chances') continue
    const future = createFuturePlan(live.record(plan), change.at, live.plan(change.seed))
    plan = applyRemovals(future, removals)
  }
  const injected = changes.flatMap((change) => (change.type === 'inject' ? [change.timed] : []))
  const { healAt } = live.scenario
  if (healAt !== null && injected.some(({ at }) => at >= healAt))
    plan = { ...plan, interactive: true }
  const pins = changes.flatMap((change) => (change.type === 'pin' ? [change.pin] : []))
  const faults = [...plan.faults, ...injected].sort((a, b) => a.at - b.at)
  if (pins.length === 0) return { ...plan, faults }
  const { network } = plan
  if (!network) return { ...plan, faults, pins: mergePins(plan.pins ?? [], pins) }
  return { ...plan, faults, network: { ...network, pins: mergePins(network.pins, pins) } }
}

/** The plan that the other changes apply to. */
export function selectBasePlan(
  baseline: Plan,
  changes: readonly Change[],
  live: LiveScenario,
): Plan {
  const seed = changes.findLast((change) => change.type === 'seed')?.seed
  return seed === undefined ? baseline : live.plan(seed)
}

/** Adds a change. Removing what an earlier change has added cancels that one instead. */
export function appendChange(changes: readonly Change[], change: Change): Change[] {
  const cancelled = changes.findLastIndex(
    (other) =>
      change.type === 'remove' &&
      (other.type === 'inject' || other.type === 'pin') &&
      equal(other.type === 'pin' ? other.pin : other.timed, change.entry),
  )
  return cancelled < 0 ? [...changes, change] : changes.toSpliced(cancelled, 1)
}

/**
 * Undoes a change. A pin names its message by a count, so a later pin goes too if it would then hit
 * another message.
 * @param record Returns the run with the given changes; `undefined` if they cannot be run.
 */
export function undoChange(
  changes: readonly Change[],
  index: number,
  record: (changes: readonly Change[]) => Recording | undefined,
): Change[] {
  const findMessage = (some: readonly Change[], pin: Pin) => {
    const recording = record(some)
    return recording && findPinnedMessage(recording, pin)?.message
  }
  let remaining = changes.toSpliced(index, 1)
  for (const later of changes.slice(index + 1)) {
    if (later.type !== 'pin') continue
    if (!equal(findMessage(changes, later.pin), findMessage(remaining, later.pin)))
      remaining = remaining.filter((change) => change !== later)
  }
  return remaining
}

/** Later pins of a message replace earlier ones. */
function mergePins(pins: readonly Pin[], newPins: readonly Pin[]): Pin[] {
  const byMessage = new Map<string, Pin>()
  for (const pin of [...pins, ...newPins])
    byMessage.set(`${pin.from}>${pin.to}#${pin.nth} ${pin.over} ${pin.fails}`, pin)
  return [...byMessage.values()]
}

/**
 * Describes a change for the user.
 * @param branch The run with the change; `null` if it could not be run.
 */
export function describeChange(
  change: Change,
  baseline: ShownRun,
  branch: ShownRun | null,
): string {
  switch (change.type) {
    case 'inject':
      return describeTimedFault(change.timed)
    case 'remove':
      return `without: ${describeRemoval(change, baseline)}`
    case 'pin':
      return describePinChange(change.pin, baseline.recording, branch?.recording)
    case 'chances':
      return `from ${formatTime(change.at)} on, another random seed (${change.seed})`
    case 'seed':
      return `seed ${change.seed}`
    default:
      return change satisfies never
  }
}

/** Describes a pin relative to the message's delivery in the baseline, if that has the message. */
function describePinChange(pin: Pin, baseline: Recording, branch: Recording | undefined): string {
  const pinned = branch && findPinnedMessage(branch, pin)
  if (pinned === undefined) return describePin(pin)
  const message = `${pin.from} → ${pin.to} ${pinned.message.type}`
  const [newDelay] = pin.arrivals
  if (newDelay === undefined) return `${message} is lost`
  const before = findPinnedMessage(baseline, pin)
  if (!equal(before?.message, pinned.message)) return describePin(pin, pinned.message.type)
  const [oldDelay] = before!.arrivals
  if (oldDelay === undefined) return `${message} arrives`
  if (oldDelay === newDelay) return `${message} arrives normally`
  return `${message} takes ${formatTime(Math.abs(newDelay - oldDelay))} ${newDelay < oldDelay ? 'less' : 'longer'}`
}

/** Returns a pin that delivers the message `delay` µs later. */
export function delayPin(pin: Pin, delay: number): Pin {
  return { ...pin, arrivals: pin.arrivals.map((after) => after + delay) }
}

/** Returns a pin that drops the message, and so omits any corruption of it (`damage`). */
export function dropPin({ damage: _, ...pin }: Pin): Pin {
  return { ...pin, arrivals: [] }
}
