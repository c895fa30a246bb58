// Greedily shrinks a plan: the faults, operations and other inputs of a failing run.
// It repeats a series of passes until the plan stops changing: shorten the
// run, remove faults, operations, nodes and pins (fixed delays of individual messages or timers) by
// delta debugging, and round the remaining times. It then tries further removals under other seeds,
// and starts over if one succeeds. Invariants: `plan` always shows the original failure and stays
// within the `ScenarioLimits`, and a candidate is accepted only if it passes the `ControlCheck`
// (the removals alone do not cause the failure).
// The passes are deterministic, so an interrupted search can resume from its `TrialLog`.

import { serialize } from '../../simulator/data/serialize.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { extendsAnyFault, getEndTime, isRecovery } from '../../simulator/faults/recovery.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { getNodeLocations } from '../../simulator/simulation/scenario/node-locations.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { TimerPin } from '../../simulator/simulation/scenario/timer-pins.ts'
import { type Pin, toPin } from '../../simulator/simulation/transport/pinned-network.ts'
import type { ControlCheck } from './control-check.ts'
import { minimise } from './minimise.ts'
import { isNoFurtherOut, type ScenarioLimits } from './scenario-limits.ts'
import {
  listFaultVariants,
  listSimplerOperations,
  listSimplerPins,
  listSimplerTimers,
  listSimplerTimes,
} from './simplifications.ts'
import { TimerRanges } from './timer-ranges.ts'
import type { TrialLog } from './trial-log.ts'
import { restrictToProperty, type TrialRunner } from './trial-runner.ts'

/** One shrinking attempt. `plan` is the best result so far. */
export class Shrinker {
  plan: Plan
  /** Whether the attempt was stopped before it finished. */
  isStopped = false
  private readonly scenario: Scenario
  private readonly limits: ScenarioLimits
  private readonly trials: TrialRunner
  private readonly control: ControlCheck
  private readonly trialLog: TrialLog
  private readonly shouldStop: () => boolean
  private readonly onImproved: (plan: Plan) => void
  private readonly originalSeed: string
  private readonly fixedLatencies: readonly Micros[]
  /** Whether the violated property is a liveness property. */
  private readonly isLiveness: boolean
  /**
   * For liveness without `healAt` (a time at which all faults end), shrinking must not extend a
   * fault, or the failure would be trivial.
   */
  private readonly faultsMustEnd: boolean

  constructor(
    scenario: Scenario,
    limits: ScenarioLimits,
    plan: Plan,
    fixedLatencies: readonly Micros[],
    trials: TrialRunner,
    control: ControlCheck,
    trialLog: TrialLog,
    shouldStop: () => boolean,
    onImproved: (plan: Plan) => void,
  ) {
    this.scenario = restrictToProperty(scenario, trials.property)
    this.limits = limits
    this.plan = plan
    this.trials = trials
    this.control = control
    this.trialLog = trialLog
    this.shouldStop = shouldStop
    this.onImproved = onImproved
    this.originalSeed = plan.seed
    this.fixedLatencies = fixedLatencies
    this.isLiveness = this.scenario.holds.some(({ type }) => type === 'eventually')
    this.faultsMustEnd = this.isLiveness && scenario.healAt === null
  }

  shrink(): void {
    this.shortenRun()
    this.tryFixedLatency()
    do this.shrinkToFixpoint()
    while (this.tryOtherSeeds())
  }

  /** Removes the plan's own end time (`until`) if the violation occurs at the same time without it. */
  dropRedundantEndTime(): void {
    const { until, ...rest } = this.plan
    const getViolationTime = (plan: Plan) => this.trials.run(plan)?.violations[0]?.at
    if (until !== undefined && getViolationTime(rest) === getViolationTime(this.plan))
      this.plan = rest
  }

  private shrinkToFixpoint(): void {
    for (;;) {
      const before = serialize(this.plan)
      this.shortenRun()
      this.replaceTriggers()
      this.removeFaults()
      this.moveFaultsEarlier()
      this.removeOperations()
      this.removeNodes()
      if (!this.plan.network) this.pinNetwork()
      this.removePins()
      this.removeTimerPins()
      this.simplifyValues()
      if (this.stop() || serialize(this.plan) === before) return
    }
  }

  /** Checked before each trial, except while replaying the trial log. */
  private readonly stop = (): boolean => {
    if (!this.trialLog.hasCachedResult) this.isStopped ||= this.shouldStop()
    return this.isStopped
  }

  /** Adopts the plan if it still fails and passes the control check. */
  private accept(plan: Plan): boolean {
    if (this.stop() || !this.trialLog.replayOrCompute(() => this.isBetter(plan))) return false
    this.plan = plan
    return true
  }

  private isBetter(plan: Plan): boolean {
    if (
      this.faultsMustEnd &&
      extendsAnyFault(this.listWorstCaseFaults(this.plan), this.listWorstCaseFaults(plan))
    )
      return false
    const at = this.trials.failsAt(plan)
    if (at === null) return false
    // Liveness is evaluated at the end of the run. For other properties, the control need only pass
    // up to the violation.
    if (!this.control.allows(plan, this.isLiveness ? plan.until : at)) return false
    this.onImproved(plan)
    return true
  }

  /**
   * Lists all faults, assuming the worst for conditional ones: they start at time 0 and their
   * recoveries never fire.
   */
  private listWorstCaseFaults({ faults, conditions }: Plan): TimedFault[] {
    // `conditions` holds the indexes of the scenario's conditional faults that are enabled.
    const conditionalFaults = conditions.flatMap((index) => {
      const source = this.scenario.faults[index]!
      return 'when' in source ? [source.fault] : []
    })
    const worst = conditionalFaults.map((fault) => ({
      at: isRecovery(fault) ? Number.POSITIVE_INFINITY : 0,
      fault,
    }))
    return [...faults, ...worst]
  }

  /**
   * Tries each removal under other seeds. Nodes still draw random numbers, and with different draws
   * the failure may need fewer entries or occur earlier. Removing all pins is tried first, because
   * they are the most numerous.
   */
  private tryOtherSeeds(): boolean {
    const { plan } = this
    const { network } = plan
    // Candidates are built lazily, because there may be thousands of pins.
    const candidates: (() => Plan)[] = []
    if (network && network.pins.length > 0)
      candidates.push(() => ({ ...plan, network: { ...network, pins: [] } }))
    for (const [index] of plan.faults.entries())
      candidates.push(() => ({ ...plan, faults: plan.faults.toSpliced(index, 1) }))
    for (const [index] of (network?.pins ?? []).entries())
      candidates.push(() => ({
        ...plan,
        network: { ...network!, pins: network!.pins.toSpliced(index, 1) },
      }))
    for (const candidate of this.listEarlierPlans(2)) candidates.push(() => candidate)
    if (candidates.length === 0) return false
    const attempts = Math.ceil(seedAttemptsMax / candidates.length)
    for (let attempt = 1; attempt <= attempts; attempt++)
      for (const candidate of candidates) {
        if (this.isStopped) return false
        if (this.accept({ ...candidate(), seed: `${this.originalSeed}~${attempt}` })) return true
      }
    return false
  }

  /**
   * Tries a network with constant latency, since failures often do not depend on network
   * randomness.
   */
  private tryFixedLatency(): boolean {
    return this.fixedLatencies.some((latency) =>
      this.accept({ ...this.plan, network: this.limits.createNetwork(latency) }),
    )
  }

  /**
   * Ends the run earlier, which helps for properties checked at the end, such as history
   * properties.
   */
  private shortenRun(): void {
    for (;;) {
      const { plan, scenario } = this
      const simpler = listSimplerTimes(plan.until ?? scenario.until).filter((time) => time > 0)
      if (!simpler.some((until) => this.accept({ ...plan, until }))) return
    }
  }

  /**
   * Replaces fault triggers with the timed faults that they injected, so that each can be removed
   * or shortened separately.
   */
  private replaceTriggers(): void {
    const { plan, scenario } = this
    const conditions = plan.conditions.filter((index) => !('trigger' in scenario.faults[index]!))
    if (conditions.length === plan.conditions.length) return
    const triggered = this.trialLog.replayOrCompute(() => this.trials.run(plan)?.triggered) ?? []
    // A timed fault precedes the other events of its instant, whereas a triggered one follows its
    // cause. One µs later, it does too.
    for (const shift of [1, 0]) {
      const timed = triggered.map(({ at, fault }) => ({ at: at + shift, fault }))
      if (this.accept({ ...plan, conditions, faults: sortByTime([...plan.faults, ...timed]) }))
        return
    }
  }

  private removeFaults(): void {
    const { plan } = this
    const timed = plan.faults.map((fault) => ({ fault }))
    const conditional = plan.conditions.map((condition) => ({ condition }))
    const withFaults = (
      parts: readonly ({ fault: Plan['faults'][number] } | { condition: number })[],
    ) => ({
      ...plan,
      faults: parts.flatMap((part) => ('fault' in part ? [part.fault] : [])),
      conditions: parts.flatMap((part) => ('condition' in part ? [part.condition] : [])),
    })
    this.accept(withFaults(this.minimiseEntries([...timed, ...conditional], withFaults)))
  }

  /** Earlier faults give shorter traces. */
  private moveFaultsEarlier(): void {
    while (
      getFirstFaultTime(this.plan) >= lateFaultThreshold &&
      this.listEarlierPlans(16).some((plan) => this.accept(plan))
    );
  }

  /** Returns up to `count` plans with earlier faults; none if the scenario fixes a fault's time. */
  private listEarlierPlans(count: number): Plan[] {
    const { plan, limits } = this
    return plan.faults.some((timed) => limits.isScripted(timed))
      ? []
      : listEarlierVariants(plan, count)
  }

  private removeOperations(): void {
    const { plan } = this
    const all = Object.entries(plan.operations).flatMap(([node, operations]) =>
      operations.map((operation) => ({ node, operation })),
    )
    const withOperations = (parts: readonly { node: string; operation: unknown }[]) => {
      const operations: Record<string, unknown[]> = {}
      for (const node of Object.keys(plan.operations)) operations[node] = []
      for (const { node, operation } of parts) operations[node]!.push(operation)
      return { ...plan, operations }
    }
    this.accept(withOperations(this.minimiseEntries(all, withOperations)))
  }

  private removeNodes(): void {
    const { plan } = this
    const nodes = plan.nodes ?? Object.keys(this.scenario.nodes)
    // A driver is the node that runs the body of an inline test, which refers to all the others.
    if (nodes.some((id) => this.scenario.nodes[id]!.definition.isDriver)) return
    // Keep servers for liveness failures, since any protocol fails without them.
    const isNeeded = (id: string) => this.isLiveness && !this.scenario.nodes[id]!.definition.client
    const withNodes = (subset: readonly string[]) => {
      const kept = new Set(subset)
      return { ...plan, nodes: nodes.filter((id) => isNeeded(id) || kept.has(id)) }
    }
    const others = nodes.filter((id) => !isNeeded(id))
    if (others.length > 0) this.accept(withNodes(this.minimiseEntries(others, withNodes)))
  }

  /**
   * Replaces network randomness with one pin (a fixed outcome and arrival time) per message, so
   * that irrelevant pins can then be removed.
   */
  private pinNetwork(): void {
    if (this.tryFixedLatency() || this.isStopped) return
    const sent = this.trialLog.replayOrCompute(
      () => this.trials.run(this.plan, { recordSent: true })?.sent,
    )
    if (sent === undefined) return
    this.accept({
      ...this.plan,
      network: this.limits.createNetwork(this.limits.computeMedianLatency(sent), sent.map(toPin)),
    })
  }

  private removePins(): void {
    const { plan } = this
    const { network } = plan
    if (!network) return
    const withPins = (pins: readonly Pin[]) => ({ ...plan, network: { ...network, pins } })
    this.accept(withPins(this.minimiseEntries(network.pins, withPins)))
  }

  private removeTimerPins(): void {
    const { plan } = this
    if (plan.timers === undefined) return
    const withTimers = (timers: readonly TimerPin[]) => ({ ...plan, timers })
    const kept = this.minimiseEntries(plan.timers, withTimers)
    const { timers, ...withoutTimers } = this.plan
    this.accept(kept.length === 0 ? withoutTimers : withTimers(kept))
  }

  private minimiseEntries<Part>(
    parts: readonly Part[],
    toPlan: (parts: readonly Part[]) => Plan,
  ): readonly Part[] {
    return minimise(parts, (subset) => this.accept(toPlan(subset)), this.stop)
  }

  /** Excludes variants that end later than the original if `faultsMustEnd` is set. */
  private listSimplerFaults(index: number): TimedFault[] {
    const { faults } = this.plan
    const timed = faults[index]!
    const end = getEndTime(timed)
    const locations = getNodeLocations(this.scenario)
    return listFaultVariants(timed, this.plan.nodes, locations).filter(
      (variant) =>
        (!this.faultsMustEnd || getEndTime(variant) <= end) &&
        this.limits.allowsFault(faults, index, variant),
    )
  }

  private listSimplerDeliveries(pin: Pin): Pin[] {
    return listSimplerPins(pin).filter((variant) => this.limits.allowsPin(pin, variant))
  }

  /** Rounds each fixed timer delay (`after`) within the range that its node asked for. */
  private simplifyTimers(): void {
    const { timers = [], nodes = Object.keys(this.scenario.nodes) } = this.plan
    if (timers.length === 0 || this.stop()) return
    const ranges = this.trialLog.replayOrCompute(() => {
      const recorder = new TimerRanges(timers, nodes)
      this.trials.run(this.plan, { timers: recorder })
      return timers.map((pin) => recorder.find(pin))
    })
    for (const [index, range] of ranges.entries())
      this.simplify(
        () => {
          const pin = this.plan.timers![index]!
          return listSimplerTimers(pin).filter(
            ({ after }) => range === undefined || isNoFurtherOut(after, pin.after, range),
          )
        },
        (timer) => ({ ...this.plan, timers: this.plan.timers!.with(index, timer) }),
      )
  }

  /** Rounds times, shortens faults and simplifies pins. */
  private simplifyValues(): void {
    for (const [index] of this.plan.faults.entries())
      this.simplify(
        () => this.listSimplerFaults(index),
        (fault) => ({ ...this.plan, faults: this.plan.faults.with(index, fault) }),
      )
    for (const [node, operations] of Object.entries(this.plan.operations))
      for (const [index] of operations.entries())
        this.simplify(
          () =>
            listSimplerOperations(this.plan.operations[node]![index]).filter((variant) =>
              this.limits.allowsOperation(node, variant),
            ),
          (operation) => ({
            ...this.plan,
            operations: {
              ...this.plan.operations,
              [node]: this.plan.operations[node]!.with(index, operation),
            },
          }),
        )
    for (const [index] of (this.plan.network?.pins ?? []).entries())
      this.simplify(
        () => this.listSimplerDeliveries(this.plan.network!.pins[index]!),
        (pin) => ({
          ...this.plan,
          network: { ...this.plan.network!, pins: this.plan.network!.pins.with(index, pin) },
        }),
      )
    this.simplifyTimers()
  }

  private simplify<Part>(simpler: () => readonly Part[], withPart: (part: Part) => Plan): void {
    while (!this.isStopped && simpler().some((part) => this.accept(withPart(part))));
  }
}

/** Faults are moved earlier only if the first occurs at or after this time. */
const lateFaultThreshold = ms(100)

/** Returns the time of the earliest fault in µs, or −1 if there is none. */
function getFirstFaultTime({ faults }: Plan): Micros {
  return faults.length === 0 ? -1 : Math.min(...faults.map(({ at }) => at))
}

/**
 * Returns up to `count` variants with all faults shifted earlier by the same amount, earliest
 * first.
 */
function listEarlierVariants(plan: Plan, count: number): Plan[] {
  const first = getFirstFaultTime(plan)
  if (first < ms(20)) return []
  const startTimes = Array.from({ length: count }, (_, index) =>
    Math.max(ms(10), Math.floor((first * index) / count / ms(10)) * ms(10)),
  )
  return [...new Set(startTimes)].map((start) => {
    const faults = plan.faults.map(({ at, fault }) => ({ at: at - first + start, fault }))
    return { ...plan, faults }
  })
}

/** Approximate number of trials in one call of `tryOtherSeeds`. */
const seedAttemptsMax = 500
