// Lists the runs near a saved failure, closest first: the saved run by name, with its faults
// tied to calls or at their times, and then with other timing and other seeds.

import { type FaultModel, isNoFurtherOut } from '../../search/fault-model/fault-model.ts'
import { mapValues } from '../../simulator/data/collections.ts'
import { atCall, isFaultAction } from '../../simulator/faults/call-fault.ts'
import type { CallAction, CallFault, Fault, TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { affectsOnlyMessages, faultTraits, getDuration } from '../../simulator/faults/traits.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import type { FailureRecord } from '../replay/failure-record.ts'
import { emptySchedule, type Schedule } from '../schedules/schedule.ts'
import { listNeighbours } from './neighbours.ts'

export interface Variation {
  readonly plan: Plan
  readonly schedule: Schedule
}

/** What a fault keeps: its time, its distance from the previous send, or the send that it hit. */
type Placement = 'time' | 'previous' | 'hit'

const placements: readonly Placement[] = ['time', 'previous', 'hit']

/** The range of factors for times, in thousandths. */
const stretchRange = [800, 1_300] as const

/** Changed code may fail later, so a plan that ends early goes on for this many times as long. */
const extension = 1.5

export class Variations {
  private readonly faultModel: FaultModel
  private readonly saved: Variation
  private readonly original: Variation | undefined
  private readonly random: Random

  constructor(faultModel: FaultModel, failure: FailureRecord) {
    const { scenario } = faultModel
    const { plan, original, schedule = emptySchedule } = failure
    this.faultModel = faultModel
    this.saved = { plan: this.extend(withChosenFaults(scenario, plan, schedule)), schedule }
    this.original = original && { plan: this.extend(original), schedule: emptySchedule }
    this.random = new Random(`${plan.seed}/variations`)
  }

  /** The saved run with each placement of its faults. */
  listClosest(): Variation[] {
    const { saved } = this
    const { anchors, drawTimes } = saved.schedule
    // The times of real code's draws no longer identify them once its steps have moved.
    const moved = { ...saved, schedule: { ...saved.schedule, drawTimes: {} } }
    if (anchors.length > 0)
      return [
        this.place(saved, () => 'previous'),
        saved,
        this.place(moved, () => 'hit'),
        this.place(moved, () => 'previous'),
      ]
    return Object.keys(drawTimes).length > 0 ? [saved, moved] : [saved]
  }

  /** The saved run with its faults aimed again. */
  listNeighbours(): Variation[] {
    const { plan, schedule } = this.saved
    return listNeighbours(this.faultModel, plan).map((it) => ({ plan: it, schedule }))
  }

  drawNext(): Variation {
    const { random, saved, original } = this
    const base = original && random.chance(1, 4) ? original : saved
    const factor = random.int(...stretchRange) / 1_000
    const stretch = (time: Micros) => Math.round(time * factor)
    const isReseeded = random.chance(1, 3)
    const { timers } = base.schedule
    const schedule = {
      ...base.schedule,
      drawTimes: {},
      timers: random.pick([timers, mapValues(timers, (delays) => delays.map(stretch)), {}]),
    }
    const plan = isReseeded
      ? { ...base.plan, seed: `${base.plan.seed}~${random.int(1, 9_999)}` }
      : base.plan
    const common = random.pick([...placements, null])
    return this.place(
      { plan: this.stretchPins(plan, stretch), schedule },
      () => common ?? random.pick(placements),
      stretch,
    )
  }

  private extend(plan: Plan): Plan {
    const { until } = plan
    if (until === undefined) return plan
    // Shrinking has removed the later scripted faults, which a property may presuppose. A run that
    // stops just short of the scenario's end skips the final checks that assume progress.
    const { scenario } = this.faultModel
    const scripted = scenario.faults.flatMap((source) =>
      'at' in source && source.at > until ? source.at : [],
    )
    const end = Math.min(Math.ceil(until * extension), scenario.until, ...scripted) - 1
    return { ...plan, until: Math.max(until, end) }
  }

  private place(
    { plan, schedule }: Variation,
    choosePlacement: () => Placement,
    stretch = (time: Micros) => time,
  ): Variation {
    const end = this.faultModel.context.until
    const faults = plan.faults.map((timed) => {
      if (timed.fault.type === 'call')
        return { ...timed, fault: this.stretchHold(timed.fault, stretch) }
      if (!this.isMovable(timed, plan)) return timed
      const { at } = timed
      const fault = this.stretchFault(timed, stretch)
      const { previous, hit } =
        schedule.anchors.find((anchor) => anchor.at === at && anchor.type === fault.type) ?? {}
      const placement = choosePlacement()
      if (placement === 'hit' && hit) return atCall(hit, hit.phase, fault)
      if (placement !== 'time' && previous)
        return atCall(previous, previous.phase, fault, stretch(at - previous.at))
      return { at: Math.min(stretch(at), end - 1), fault }
    })
    return { plan: { ...plan, faults: sortByTime(faults) }, schedule }
  }

  /** Only generated faults move, and none that could pass the entry that ends it. */
  private isMovable(timed: TimedFault, { faults }: Plan): boolean {
    const { isStandalone, endedBy } = faultTraits[timed.fault.type]
    return (
      isStandalone === true &&
      this.faultModel.isGenerated(timed) &&
      !faults.some(({ fault }) => fault.type === endedBy)
    )
  }

  /** Stretches the delays of pinned messages, as far as a guided run could have delayed them. */
  private stretchPins(plan: Plan, stretch: (time: Micros) => Micros): Plan {
    const { links } = this.faultModel
    const stretchPin = (pin: Pin): Pin => {
      const [from, to] = [links.nodes.indexOf(pin.from), links.nodes.indexOf(pin.to)]
      const { delay, delayMax, behaviour } = this.faultModel.deliveries.getLimits(from, to)
      if (delay === null || links.mayBeFifo(pin)) return pin
      const range = [behaviour.latency(0), delayMax] as const
      const arrivals = pin.arrivals.map((time) =>
        isNoFurtherOut(stretch(time), time, range) ? stretch(time) : time,
      )
      return { ...pin, arrivals }
    }
    const { network, pins } = plan
    if (network) return { ...plan, network: { ...network, pins: network.pins.map(stretchPin) } }
    return pins ? { ...plan, pins: pins.map(stretchPin) } : plan
  }

  /**
   * Shrinking leaves a hold barely longer than the timeout that it has to outlast. It may grow again,
   * up to the longest delay of the original plan.
   */
  private stretchHold(fault: CallFault, stretch: (time: Micros) => Micros): CallFault {
    const { action } = fault
    if (action.type !== 'hold') return fault
    const delays = this.original?.plan.faults.map((timed) => getLongestDelay(timed.fault)) ?? []
    const by = Math.min(stretch(action.by), Math.max(action.by, ...delays))
    return { ...fault, action: { ...action, by } }
  }

  private stretchFault(timed: TimedFault, stretch: (time: Micros) => Micros): Fault {
    const { at, fault } = timed
    const lasts = getDuration(fault)
    const stretched = {
      ...fault,
      ...(lasts !== undefined && { lasts: stretch(lasts) }),
      ...(fault.type === 'delay' && { by: stretch(fault.by) }),
    }
    return this.faultModel.allowsFaultChange([timed], 0, { at, fault: stretched })
      ? stretched
      : fault
  }
}

/** For how long a fault can keep a message from arriving, in µs. */
function getLongestDelay(fault: Fault | CallAction): Micros {
  if (fault.type === 'call') return getLongestDelay(fault.action)
  if (fault.type === 'hold') return fault.by
  if (!isFaultAction(fault) || !affectsOnlyMessages(fault)) return 0
  switch (fault.type) {
    case 'delay':
      return fault.by
    case 'partition':
    case 'clog':
      return fault.lasts ?? 0
    case 'degrade':
      return 0
  }
}

/** Replaces the sources that choose calls during the run by the faults that they chose. */
function withChosenFaults(scenario: Scenario, plan: Plan, { chosenFaults }: Schedule): Plan {
  if (chosenFaults.length === 0) return plan
  const conditions = plan.conditions.filter((index) => 'when' in scenario.faults[index]!)
  return { ...plan, conditions, faults: sortByTime([...plan.faults, ...chosenFaults]) }
}
