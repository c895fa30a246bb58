import { describePin } from '../../../explore/explain/script.ts'
import type { LiveScenario } from '../../../explore/recording/live-scenario.ts'
import type { Recording } from '../../../explore/recording/recording.ts'
import { describeTimedFault } from '../../../simulator/faults/describe.ts'
import type { TimedFault } from '../../../simulator/faults/fault.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Pin } from '../../../simulator/simulation/transport/pinned-network.ts'
import { createFuturePlan } from './future.ts'

/** A what-if change to a run. Plain JSON, so that it can be stored in the URL. */
export type Change =
  | { readonly type: 'inject'; readonly timed: TimedFault }
  /** Removes the fault at this index of the base plan. */
  | { readonly type: 'without'; readonly fault: number }
  /** Fixes the delays of the `nth` message on a link (`arrivals`, in µs; empty to drop it). */
  | { readonly type: 'pin'; readonly pin: Pin }
  /** Reseeds all random choices from time `at` (µs) on. */
  | { readonly type: 'chances'; readonly at: Micros; readonly seed: string }
  | { readonly type: 'seed'; readonly seed: string }
  /** Switches to the plan of the shrunk failure. */
  | { readonly type: 'shrunk' }

/**
 * Applies changes to a plan (all inputs of a run), using the runnable scenario `live`. A `seed`
 * change first replaces the plan with a newly generated one.
 */
export function applyChanges(
  original: Plan,
  changes: readonly Change[],
  live: LiveScenario,
  shrunk: Plan | null = null,
): Plan {
  const base = selectBasePlan(original, changes, live, shrunk)
  const removed = findRemovedFaults(changes)
  let plan: Plan = { ...base, faults: base.faults.filter((_, index) => !removed.has(index)) }
  for (const change of changes)
    if (change.type === 'chances')
      plan = createFuturePlan(live.record(plan), change.at, live.plan(change.seed))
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

/** The plan that the remaining changes apply to, and that their fault indices refer to. */
export function selectBasePlan(
  original: Plan,
  changes: readonly Change[],
  live: LiveScenario,
  shrunk: Plan | null,
): Plan {
  const seed = changes.findLast((change) => change.type === 'seed')?.seed
  if (seed !== undefined) return live.plan(seed)
  return changes.some(({ type }) => type === 'shrunk') && shrunk !== null ? shrunk : original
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
 * @param original the plan that fault indices refer to
 * @param recording the run used to look up message types, if available
 */
export function describeChange(change: Change, original: Plan, recording?: Recording): string {
  switch (change.type) {
    case 'inject':
      return describeTimedFault(change.timed)
    case 'without': {
      const timed = original.faults[change.fault]
      return `without: ${timed ? describeTimedFault(timed) : `fault ${change.fault + 1}`}`
    }
    case 'pin':
      return (recording && describePinChange(change.pin, recording)) ?? describePin(change.pin)
    case 'chances':
      return `from ${formatTime(change.at)} on, another random seed (${change.seed})`
    case 'seed':
      return `seed ${change.seed}`
    case 'shrunk':
      return 'the failure, shrunk'
    default:
      return change satisfies never
  }
}

/** Describes a pin relative to the message's original delivery; `null` if it was never sent. */
function describePinChange(
  { from, to, nth, arrivals }: Pin,
  { sent, nodes, details }: Recording,
): string | null {
  const [a, b] = [from, to].map((id) => nodes.findIndex((node) => node.id === id))
  let count = 0
  const index = sent.from.findIndex(
    (sender, position) => sender === a && sent.to[position] === b && ++count === nth,
  )
  if (index < 0) return null
  const message = `${from} → ${to} ${(details[sent.detail[index]!] as { type: string }).type}`
  const newDelay = arrivals[0]
  const oldDelay = sent.arrivals[index]![0]
  if (newDelay === undefined) return `${message} is lost`
  if (oldDelay === undefined) return `${message} arrives`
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

/** The indexes, in the base plan, of the faults that `changes` leave out. */
export function findRemovedFaults(changes: readonly Change[]): Set<number> {
  return new Set(changes.flatMap((change) => (change.type === 'without' ? change.fault : [])))
}
