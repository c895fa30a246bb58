// A failure may seem to need a fault only because its removal shifts the rest of the run: the nodes
// draw other delays for their timers, and pins, which count the messages of a link, hit other messages.
// This pass removes an entry and keeps the rest in place, by pinning timers and renumbering pins.

import { appendTo, groupBy, sortBy } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Delay, NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import {
  clampDelay,
  PinnedTimers,
  type TimerPin,
  TimerPinFactory,
} from '../../simulator/simulation/scenario/timer-pins.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import {
  formatPinKey,
  type Pin,
  type SentMessage,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { applyWhatIf } from '../plans/what-if.ts'
import { listFaultEntries } from '../trials/necessity.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'

/** A plan with more faults than this is left to the minimizer of steps. */
const faultsMax = 32
/** A renumbered pin changes the run, and may thereby shift later pins again. */
const roundsMax = 4

/** Removes the faults that only shift timers or pins. Returns whether there were any. */
export function removeShiftingFaults(context: ShrinkContext, best: BestPlan): boolean {
  const { scenario, trials, trialLog } = context
  const { plan } = best
  // The timers of real code have no range and its other faults name their calls, so only pins shift.
  const isRealCode = Object.values(scenario.nodes).every(({ definition }) => definition.isReal)
  const names = listFaultEntries(scenario, plan)
  if (names.length > faultsMax) return false
  if (
    isRealCode &&
    (!plan.network?.pins.length || plan.faults.length + plan.network.pins.length < 2)
  )
    return false
  let original: Run | null = null
  // From the last to the first, so that the remaining names stay valid.
  for (const name of names.toReversed()) {
    if (best.stop()) break
    const aligned = trialLog.replayOrCompute(() => {
      original ??= trials.run(best.plan, { record: true, recordSent: true })
      if (original === null) return null
      for (const reduced of listRemovals(context, best.plan, name)) {
        const failing = alignPlan(context, reduced, original)
        if (failing !== null) return failing
      }
      return null
    })
    if (aligned !== null && best.accept(aligned)) original = null
  }
  return best.plan !== plan
}

/** Removes an entry or, since the time of one copy may matter, the other copies of a message. */
function listRemovals({ scenario }: ShrinkContext, plan: Plan, name: string): Plan[] {
  const reduced = applyWhatIf(scenario, plan, { without: [name], inject: [] })
  const { network } = plan
  const pin = network?.pins.find((each) => !reduced.network!.pins.includes(each))
  if (!network || !pin || pin.arrivals.length <= 1) return [reduced]
  const single = { ...pin, arrivals: [Math.min(...pin.arrivals)] }
  const pins = network.pins.map((each) => (each === pin ? single : each))
  return [reduced, { ...plan, network: { ...network, pins } }]
}

/** Fits the timers and pins of a reduced plan to the original run; `null` if it still passes. */
function alignPlan({ scenario, trials }: ShrinkContext, reduced: Plan, original: Run): Plan | null {
  const { timers: _, ...untimed } = reduced
  let plan = untimed
  for (let round = 0; round < roundsMax; round++) {
    const timers = new ReplayedTimers(original, Object.keys(scenario.nodes))
    const run = trials.simulate(plan, { timers, recordSent: true })
    if (run === null) return null
    if (run.violations.length > 0)
      return timers.newPins.length > 0 ? { ...plan, timers: timers.newPins } : plan
    if (!reduced.network) return null
    const pins = renumberPins(reduced.network.pins, original.sent!, run.sent!)
    if (equal(pins, plan.network!.pins)) return null
    plan = { ...plan, network: { ...reduced.network, pins } }
  }
  return null
}

/** Moves each pin to the message of the same link and type that is sent nearest to its own. */
function renumberPins(
  pins: readonly Pin[],
  before: readonly SentMessage[],
  after: readonly SentMessage[],
): Pin[] {
  const getChannel = ({ from, to, message }: SentMessage) => `${from} ${to} ${message.type}`
  const originals = new Map(before.map((sent) => [formatPinKey(sent), sent]))
  const unpinned = groupBy(after, getChannel)
  return pins.map((pin) => {
    const own = pin.over === undefined ? originals.get(formatPinKey(pin)) : undefined
    if (own === undefined) return pin
    const candidates = unpinned.get(getChannel(own)) ?? []
    const equalFirst = sortBy(candidates, ({ message }) => Number(!equal(message, own.message)))
    const [nearest] = sortBy(equalFirst, ({ at }) => Math.abs(at - own.at))
    if (nearest === undefined) return pin
    candidates.splice(candidates.indexOf(nearest), 1)
    return { ...pin, nth: nearest.nth }
  })
}

/**
 * Fires a random timer at the same time as in an earlier run, if its range allows that, and otherwise
 * at the end of its range.
 */
class ReplayedTimers extends PinnedTimers {
  /** The pins that repeat its decisions. */
  readonly newPins: TimerPin[] = []
  private readonly factory = new TimerPinFactory()
  /** By node and timer name. */
  private readonly firingTimes = new Map<string, Micros[]>()

  constructor({ plan, trace }: Run, nodes: readonly NodeId[]) {
    super(plan.timers ?? [], nodes)
    for (const { kind, node, detail, at } of trace!.events)
      if (kind === 'timeout') appendTo(this.firingTimes, `${node} ${detail}`, at)
  }

  override next(
    node: NodeId,
    timer: string,
    key: string,
    drawn: Micros,
    range?: Delay,
    now = 0,
  ): Micros {
    const planned = super.next(node, timer, key, drawn, range)
    // The plans of the model checker also pin fsyncs, and timers outside their ranges.
    const isRandom = typeof range === 'object' && clampDelay(planned, range) === planned
    const delay = isRandom ? this.findDelay(`${node} ${timer}`, range, now) : planned
    const pin = this.factory.next(node, timer, key, delay)
    if (delay !== drawn) this.newPins.push(isRandom ? { ...pin, staysInRange: true } : pin)
    return delay
  }

  private findDelay(label: string, [min, max]: Exclude<Delay, number>, now: Micros): Micros {
    const at = this.firingTimes.get(label)?.find((time) => time >= now + min && time <= now + max)
    return at === undefined ? max : at - now
  }
}
