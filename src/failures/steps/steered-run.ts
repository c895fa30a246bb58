// Steers a run towards a list of steps. The listed steps are taken in order, each as far as the
// scenario allows; one that is impossible is skipped. If a step's own message or timer is missing,
// one of the same name stands in. No timer fires outside its range, and an unlisted one fires at the
// end of it. A job of `ctx.work` takes its own time.
//
// A steered run proves nothing. It yields an ordinary plan, which the caller must run and check.

import type { FaultModel } from '../../search/fault-model/fault-model.ts'
import { isMovable } from '../../search/fault-model/fault-templates.ts'
import { appendTo, groupBy, sortBy } from '../../simulator/data/collections.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage, NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { type TimerPin, TimerPinFactory } from '../../simulator/simulation/scenario/timer-pins.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import { SteeredNetwork, type Transit } from './steered-network.ts'
import { listActiveSteps, type Step, type StepList, toStepKey } from './step.ts'
import { type StepInput, StepTracker, type TrackedTimer } from './step-tracker.ts'

/**
 * With `recorded`, steps and faults keep their times. With `earliest`, each occurs as soon as it can.
 * `hurried` is the same, but does not wait for a timeout that leads to no message between nodes.
 */
export type Timing = 'hurried' | 'earliest' | 'recorded'

export const allTimings: readonly Timing[] = ['hurried', 'earliest', 'recorded']

export interface SteeringOptions {
  readonly timing: Timing
  /** Whether a message may be lost, late or duplicated. By default, all may. */
  readonly mayDisturb?: (message: StepInput) => boolean
  /** See `OutageLimiter`. */
  readonly boundsLosses?: boolean
  /** After the list, the run goes on until this time. */
  readonly until?: Micros | undefined
  /** How long a step waits for a message that was not sent, and the run after its last step. */
  readonly patience?: Micros
  /** The run is abandoned after this many events. */
  readonly eventsMax: number
}

/** How often a step waits for a timer that is set again before it fires. */
const timerAttemptsMax = 3

function roundUpDelay({ draw }: TrackedTimer, delay: Micros): Micros {
  const resolution = draw?.model.resolution ?? 1
  return Math.ceil(delay / resolution) * resolution
}

/** Whether a fault could have been generated for another time. */
function mayMove(faultModel: FaultModel, timed: TimedFault): boolean {
  const isClockFault = timed.fault.type === 'clockJump' || timed.fault.type === 'clockDrift'
  return (isClockFault || isMovable(timed.fault)) && faultModel.isGenerated(timed)
}

export class SteeredRun {
  readonly tracker: StepTracker
  /** The timeouts whose timer was not set when their turn came. */
  readonly unarmed = new Set<Step>()
  /** The delay of each timer that was set, on its node's clock. */
  private readonly timerDelays = new Map<TrackedTimer, Micros>()
  private readonly simulation: Simulation
  private readonly network: SteeredNetwork
  private readonly list: StepList
  private readonly options: SteeringOptions
  private readonly stepsByKey: ReadonlyMap<string, readonly Step[]>
  private readonly reached = new Set<Step>()
  private readonly standIns = new Map<StepInput, Step>()
  private readonly drawnDelays = new Map<TrackedTimer, Micros>()
  /** Each movable fault of the list's plan that was injected, with its new time. */
  private readonly movedFaults = new Map<TimedFault, TimedFault>()
  private isListOver = false

  /** @param list Its plan must have a pinned network. */
  constructor(faultModel: FaultModel, list: StepList, options: SteeringOptions) {
    const { pins: _pins, timers: _timers, draws: _draws, until: _until, ...plan } = list.plan
    const { scenario } = faultModel
    const { timing, eventsMax } = options
    this.list = list
    this.options = options
    this.stepsByKey = groupBy(list.steps, toStepKey)
    this.tracker = new StepTracker({ steps: list.steps, match: (input) => this.match(input) })
    const faults = plan.faults.filter(
      (timed) => timing === 'recorded' || !mayMove(faultModel, timed),
    )
    const bounded = { ...scenario, events: Math.min(scenario.events, eventsMax) }
    this.simulation = new Simulation(bounded, {
      plan: { ...plan, faults, network: faultModel.links.createNetwork(plan.network!.latency) },
      messages: 'trusted',
      interceptor: this.tracker,
      fates: { next: (_from, _to, message) => this.decideDelivery(message) },
      timers: {
        next: (node, name, key, drawn, range) =>
          this.decideDelay(this.tracker.onTimerSet(node, name, key, range), drawn),
      },
    })
    this.tracker.attach(this.simulation)
    const outages = faultModel.createOutageLimiter(options.boundsLosses)
    this.network = new SteeredNetwork(this.simulation, outages)
  }

  execute(): Run {
    const { simulation, list } = this
    const faultActions = list.plan.faults.flatMap((timed) => [
      { at: timed.at, take: () => this.beginFault(timed) },
      { at: getEndTime(timed), take: () => this.awaitFaultEnd(timed) },
    ])
    const awaited = this.options.timing === 'hurried' ? listActiveSteps(list.steps) : list.steps
    const stepActions = awaited.map((step) => ({ at: step.at, take: () => this.take(step) }))
    const lastAt = Math.max(list.steps.at(-1)?.at ?? 0, list.plan.faults.at(-1)?.at ?? 0)
    const actions = [...faultActions.filter(({ at }) => at <= lastAt), ...stepActions]
    simulation.guard(() => {
      this.advance(0)
      for (const { take } of sortBy(actions, ({ at }) => at)) if (!this.hasEnded) take()
      this.isListOver = true
      // Properties see a step only once its writes are durable.
      const busyTimes = simulation.hosts.map(({ busyUntil }) => busyUntil)
      const { until = 0, patience = 0 } = this.options
      this.advance(Math.max(until, simulation.now + patience, ...busyTimes))
    })
    return simulation.finish()
  }

  /** Returns an ordinary plan with the decisions of the executed run. */
  toPlan(): Plan {
    const { plan, now, scenario } = this.simulation
    const draws = this.listDraws()
    const timers = this.listTimerPins()
    return {
      ...plan,
      faults: sortByTime([...plan.faults, ...this.movedFaults.values()]),
      network: { ...plan.network!, pins: this.network.listPins() },
      ...(now < scenario.until && { until: now }),
      ...(timers.length > 0 && { timers }),
      ...(draws.size > 0 && { draws: Object.fromEntries(draws) }),
    }
  }

  /** Finds a fault of a step's node that has changed sides with it, now that it occurs at `at`. */
  findMisplacedFault(step: Step, at: Micros): TimedFault | undefined {
    return this.list.plan.faults.find((timed) => {
      if (!('node' in timed.fault) || timed.fault.node !== step.node) return false
      const placed = this.simulation.plan.faults.includes(timed)
        ? timed
        : this.movedFaults.get(timed)
      const cameFirst = timed.at <= step.at
      const comesFirst = placed !== undefined && placed.at <= at
      return cameFirst !== comesFirst
    })
  }

  private get hasEnded(): boolean {
    const { violations, events, scenario, now, components } = this.simulation
    if (components.checker.isCompletedEarly) return true
    return violations.length > 0 || events >= scenario.events || now >= scenario.until
  }

  private match(input: StepInput): Step | undefined {
    const standIn = this.standIns.get(input)
    const step =
      standIn && !this.reached.has(standIn)
        ? standIn
        : (this.findOwnStep(input) ?? this.findOrphanedTimeout(input))
    if (step !== undefined) this.reached.add(step)
    return step
  }

  /** A timer may fire before the turn of its node's next step, whose own cause was removed. */
  private findOrphanedTimeout({ kind, node, name }: StepInput): Step | undefined {
    if (kind !== 'timeout') return undefined
    const { steps } = this.list
    const next = steps.find((step) => step.node === node && !this.reached.has(step))
    const fits = next?.kind === kind && next.name === name
    return fits && !steps.some(({ id }) => id === next.cause) ? next : undefined
  }

  private findOwnStep({ key }: StepInput): Step | undefined {
    return this.stepsByKey.get(key)?.find((step) => !this.reached.has(step))
  }

  private decideDelivery(message: AnyMessage): Transit | null {
    const input = this.tracker.messages.get(message)
    if (input === undefined) return null
    const { timing, mayDisturb, until } = this.options
    return this.network.depart(input, {
      steps: this.isListOver ? [] : (this.stepsByKey.get(input.key) ?? []),
      recordedArrivals: this.list.sent?.get(input.key)?.arrivals,
      keepsTimes: timing === 'recorded',
      mayDisturb: (!this.isListOver || until !== undefined) && (mayDisturb?.(input) ?? true),
    })
  }

  private decideDelay(timer: TrackedTimer, drawn: Micros): Micros {
    const { node, delayMin, delayMax, setAtLocal } = timer
    const step = this.options.timing === 'recorded' ? this.findOwnStep(timer) : undefined
    let delay = this.isListOver ? drawn : delayMax
    if (step !== undefined) {
      const dueAt = this.tracker.getInstance(node).clock?.read(step.at) ?? step.at
      delay = Math.min(delayMax, Math.max(delayMin, roundUpDelay(timer, dueAt - setAtLocal)))
    }
    this.timerDelays.set(timer, delay)
    this.drawnDelays.set(timer, drawn)
    return delay
  }

  private take(step: Step): void {
    if (step.kind === 'boot' || this.reached.has(step)) return
    if (step.kind === 'deliver') this.takeDelivery(step)
    else if (step.kind === 'work') this.awaitWork(step)
    else if (this.findTimer(step) === undefined) this.unarmed.add(step)
    else for (let count = 0; count < timerAttemptsMax && this.takeTimeout(step); count++);
  }

  private awaitWork(step: Step): void {
    const { workScheduler } = this.simulation.components
    const listPending = () => this.tracker.listPendingWork(step.node)
    const candidates = listPending().filter(({ input }) => input.name === step.name)
    const chosen =
      candidates.find(({ input }) => this.findOwnStep(input) === step) ??
      candidates.find(({ input }) => this.findOwnStep(input) === undefined)
    if (chosen !== undefined) this.standIns.set(chosen.input, step)
    while (chosen && !this.hasEnded && listPending().some(({ job }) => job === chosen.job)) {
      const due = workScheduler.findNextCompletion(chosen.job)
      if (due === null || due <= this.simulation.now) break
      this.advance(due)
    }
    this.awaitBacklog(step)
  }

  private takeDelivery(step: Step): void {
    const { network, tracker, simulation } = this
    let transit = this.findTransit(step)
    if (transit?.input.cause !== step.cause) {
      // Its own message may still wait for the sender's disk.
      this.advance(tracker.getInstance(step.from).busyUntil)
      transit = this.findTransit(step)
    }
    const giveUpAt = simulation.now + (this.options.patience ?? 0)
    while (!transit && !this.reached.has(step) && !this.hasEnded && simulation.now < giveUpAt) {
      this.advance(simulation.now + Math.ceil(simulation.plan.network!.latency / 2))
      transit = this.findTransit(step)
    }
    if (transit !== undefined && !this.reached.has(step)) {
      const { input, sentAt, latency, allowance, isFaulted } = transit
      this.standIns.set(input, step)
      if (isFaulted) this.advance(sentAt + step.delay)
      else {
        const delay = Math.max(allowance.link.latencyMin, Math.min(latency, step.delay))
        const deadline = network.findDeadline(transit)!
        this.advanceToTurn(step, sentAt + delay, deadline)
        const isPending = network.findDeadline(transit) === deadline
        if (isPending && !this.hasEnded && !this.reached.has(step)) network.bringForward(transit)
      }
    }
    this.awaitBacklog(step)
  }

  private findTransit(step: Step): Transit | undefined {
    const { network } = this
    const candidates = network
      .listTransits(step.from, step.node)
      .filter(
        (transit) =>
          transit.input.name === step.name &&
          ((transit.isFaulted && transit.input.cause === step.cause) ||
            network.findDeadline(transit) !== null),
      )
    return (
      candidates.find(({ input }) => input.cause === step.cause && input.nth === step.nth) ??
      candidates.findLast(({ input }) => this.findOwnStep(input) === undefined)
    )
  }

  private findTimer(step: Step): TrackedTimer | undefined {
    const armed = this.tracker.listArmedTimers(step.node).filter(({ name }) => name === step.name)
    return (
      armed.find(({ cause, nth }) => cause === step.cause && nth === step.nth) ??
      armed.find(({ keyHash }) => keyHash === step.keyHash) ??
      armed.findLast((each) => this.findOwnStep(each) === undefined)
    )
  }

  /** Returns true if the timer was set again or cancelled before it could fire. */
  private takeTimeout(step: Step): boolean {
    const { tracker, simulation } = this
    const timer = this.findTimer(step)
    if (timer === undefined) return false
    const instance = tracker.getInstance(step.node)
    const toTime = (delay: Micros) =>
      instance.clock?.toTrueTime(timer.setAtLocal + delay, simulation.now) ?? timer.setAt + delay
    const delay = this.timerDelays.get(timer)!
    this.standIns.set(timer, step)
    this.advanceToTurn(step, toTime(timer.delayMin), toTime(delay))
    if (timer.draw !== undefined)
      this.advance(
        toTime(Math.min(delay, roundUpDelay(timer, instance.localNow - timer.setAtLocal))),
      )
    if (this.hasEnded || this.reached.has(step)) return false
    const elapsed = instance.localNow - timer.setAtLocal
    if (elapsed < timer.delayMin || !tracker.listArmedTimers(step.node).includes(timer)) return true
    if (elapsed < delay) {
      this.timerDelays.set(timer, elapsed)
      tracker.expire(timer)
    }
    this.awaitBacklog(step)
    return false
  }

  /**
   * Advances to the time for a step, within its bounds. A plan cannot order the events of one
   * instant, so it avoids an instant that already has a step.
   */
  private advanceToTurn(step: Step, earliest: Micros, latest: Micros): void {
    const { simulation, tracker } = this
    const wanted =
      this.options.timing === 'recorded' ? step.at : tracker.getInstance(step.node).busyUntil
    this.advance(Math.min(latest, Math.max(earliest, wanted)))
    while (!this.hasEnded && simulation.now < latest && tracker.taken.at(-1)?.at === simulation.now)
      this.advance(simulation.now + 1)
  }

  /** Lets a busy node get to a step that is queued for it. */
  private awaitBacklog(step: Step): void {
    const { simulation } = this
    const instance = this.tracker.getInstance(step.node)
    const isWaiting = () => instance.backlog !== null && instance.busyUntil > simulation.now
    this.advance(simulation.now)
    while (!this.hasEnded && !this.reached.has(step) && isWaiting())
      this.advance(instance.busyUntil)
  }

  private beginFault(timed: TimedFault): void {
    const { simulation } = this
    const { scenario } = simulation
    const { at, fault } = timed
    if (simulation.plan.faults.includes(timed)) {
      this.advance(at)
      return
    }
    if ('node' in fault) {
      const last = this.list.steps.findLast((step) => step.node === fault.node && step.at < at)
      const interruptsWrite = last !== undefined && at <= last.at + scenario.storage.persist
      if (!interruptsWrite) this.advance(this.tracker.getInstance(fault.node).busyUntil)
    }
    const time = simulation.findIdleTime(simulation.now + 1)
    if (this.hasEnded || time >= (scenario.healAt ?? Infinity)) return
    simulation.strikeLater(time - simulation.now, fault)
    this.movedFaults.set(timed, { at: time, fault })
    this.advance(time)
  }

  private awaitFaultEnd(timed: TimedFault): void {
    this.advance(getEndTime(this.movedFaults.get(timed) ?? timed))
  }

  private advance(time: Micros): void {
    this.simulation.runUntil(Math.max(time, this.simulation.now))
  }

  /** A timer of async code is moved through its random number, so that the code computes the delay. */
  private listDraws(): Map<NodeId, number[]> {
    const byStep = new Map(this.tracker.taken.map((step) => [step, [...step.draws]]))
    for (const [timer, delay] of this.timerDelays) {
      if (timer.draw === undefined || delay === timer.draw.delay) continue
      const { step, index, model } = timer.draw
      byStep.get(step)![index] = model.redraw(step.draws[index]!, delay)
    }
    const draws = new Map<NodeId, number[]>()
    for (const [{ input }, words] of byStep)
      for (const word of words) appendTo(draws, input.node, word)
    return draws
  }

  private listTimerPins(): TimerPin[] {
    const factory = new TimerPinFactory()
    return [...this.timerDelays].flatMap(([timer, after]) => {
      if (timer.role !== undefined) return []
      const pin = factory.next(timer.node, timer.name, timer.timerKey, after)
      return after === this.drawnDelays.get(timer) ? [] : { ...pin, staysInRange: true }
    })
  }
}
