// Greedily shrinks a plan: the faults, operations and other inputs of a failing run. A run may be
// expensive, so the passes go from the most gain for a trial to the least: likely cuts (see
// `likely-cuts.ts`); delta debugging of faults, operations, nodes and pins (fixed delays of
// individual messages or timers) until nothing more can go; removals under other seeds; and last
// the rounding of the times that remain.
//
// Invariants: `best` always shows the original failure and stays within the `ScenarioLimits`, and a
// candidate is accepted only if it passes the `ControlCheck` (the removals alone do not cause the
// failure). The passes are deterministic, so an interrupted search can resume from its `TrialLog`.

import { equal } from '../../simulator/data/equal.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { extendsAnyFault, getEndTime, isRecovery } from '../../simulator/faults/recovery.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { getNodeLocations, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Pin, toPin } from '../../simulator/simulation/transport/pinned-network.ts'
import { groupOperations, listScriptEntries } from '../explain/script.ts'
import { listDatabases } from '../guided/allowed-faults.ts'
import type { ControlCheck, FailingPlan } from './control-check.ts'
import {
  createCausalPastTest,
  cutAfterViolation,
  cutUnusedOperations,
  faultGroupings,
  pinGroupings,
} from './likely-cuts.ts'
import { minimise } from './minimise.ts'
import { measurePlan } from './plan-size.ts'
import { isNoFurtherOut, type ScenarioLimits } from './scenario-limits.ts'
import {
  getFirstFaultTime,
  listEarlierVariants,
  listFaultVariants,
  listSimplerOperations,
  listSimplerPins,
  listSimplerTimers,
  listSimplerTimes,
} from './simplifications.ts'
import { TimerRanges } from './timer-ranges.ts'
import { restrictToProperty, type TrialLog, type TrialRunner } from './trial-runner.ts'

/** Creates one shrinking attempt. Its `plan` is the best result so far. */
export function createShrinker(
  fullScenario: Scenario,
  limits: ScenarioLimits,
  original: FailingPlan,
  fixedLatencies: readonly Micros[],
  trials: TrialRunner,
  control: ControlCheck,
  trialLog: TrialLog,
  shouldStop: () => boolean,
  onImproved: (plan: Plan) => void,
) {
  /** Whether the attempt was stopped before it finished. */
  let isStopped = false
  /** Faults are moved again only once some have been removed. */
  let faultCountWhenMoved = 0
  /** The kinds of entries that delta debugging has been through once. */
  const minimised = new Set<string>()
  const scenario = restrictToProperty(fullScenario, trials.property)
  let best = original.plan
  /** When `best` violates the property, in µs. */
  let violationTime = original.at

  function shrink(): void {
    shortenRun()
    tryFixedLatency()
    cutOutsideCausalPast()
    do {
      do removeEntries()
      while (tryOtherSeeds())
    } while (simplifyAndRemove())
  }

  /** Removes the plan's own end time (`until`) if the violation occurs at the same time without it. */
  function dropRedundantEndTime(): void {
    const { until, ...rest } = best
    const getViolationTime = (plan: Plan) => trials.run(plan)?.violations[0]?.at
    if (until !== undefined && getViolationTime(rest) === getViolationTime(best)) best = rest
  }

  /** Removes entries until none can go. */
  function removeEntries(): void {
    for (;;) {
      const before = serialize(best)
      shortenRun()
      replaceTriggers()
      removeFaults()
      moveFaultsEarlier()
      removeOperations()
      removeNodes()
      if (!best.network) pinNetwork()
      removePins()
      removeTimerPins()
      if (stop() || serialize(best) === before) return
    }
  }

  /** Returns whether simpler values have made some entry unnecessary. */
  function simplifyAndRemove(): boolean {
    const countEntries = () => {
      const { faults, operations, nodes, pins } = measurePlan(scenario, best, 0)
      return faults + operations + nodes + pins
    }
    const before = countEntries()
    simplifyValues()
    removeEntries()
    return countEntries() < before
  }

  /** Checked before each trial, except while replaying the trial log. */
  function stop(): boolean {
    if (!trialLog.hasCachedResult) isStopped ||= shouldStop()
    return isStopped
  }

  /** Adopts the plan if it still fails and passes the control check. */
  function accept(plan: Plan): boolean {
    if (equal(plan, best)) return true
    const at = stop() ? null : trialLog.replayOrCompute(() => check(plan))
    if (at === null) return false
    best = plan
    violationTime = at
    return true
  }

  /** Returns the time of a candidate's violation, or `null` if the candidate is unacceptable. */
  function check(plan: Plan): Micros | null {
    const [before, after] = [best, plan].map(listWorstCaseFaults)
    if (extendsAnyFault(before!, after!) && mustEndFaults()) return null
    const violation = trials.findViolation(plan)
    if (violation === null || !control.hasSameWording(violation)) return null
    const { at } = violation
    if (!control.allows({ plan: best, at: violationTime }, { plan, at })) return null
    onImproved(plan)
    return at
  }

  /** Whether a longer fault could cause the failure by itself. `healAt` ends faults in time. */
  function mustEndFaults(): boolean {
    return control.isLiveness ? scenario.healAt === null : control.failsByOmission()
  }

  /**
   * Lists all faults, assuming the worst for conditional ones: they start at time 0 and their
   * recoveries never fire.
   */
  function listWorstCaseFaults({ faults, conditions }: Plan): TimedFault[] {
    // `conditions` holds the indexes of the scenario's conditional faults that are enabled.
    const conditionalFaults = conditions.flatMap((index) => {
      const source = scenario.faults[index]!
      return 'when' in source ? [source.fault] : []
    })
    const worst = conditionalFaults.map((fault) => ({
      at: isRecovery(fault) ? Infinity : 0,
      fault,
    }))
    return [...faults, ...worst]
  }

  /**
   * Tries each removal under other seeds. Nodes still draw random numbers, and with different draws
   * the failure may need fewer entries or occur earlier. Removing all pins is tried first, because
   * they are the most numerous.
   */
  function tryOtherSeeds(): boolean {
    const plan = best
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
    for (const candidate of listEarlierPlans(2)) candidates.push(() => candidate)
    if (candidates.length === 0 || stop() || !dependsOnSeed()) return false
    const seedsMax = listDatabases(scenario).length > 0 ? slowSeedsMax : seedsPerRemovalMax
    const attempts = Math.min(seedsMax, Math.ceil(seedAttemptsMax / candidates.length))
    for (let attempt = 1; attempt <= attempts; attempt++)
      for (const candidate of candidates) {
        if (isStopped) return false
        if (accept({ ...candidate(), seed: `${original.plan.seed}~${attempt}` })) return true
      }
    return false
  }

  function dependsOnSeed(): boolean {
    const plan = best
    if (stop()) return false
    return trialLog.replayOrCompute(
      () => trials.run(plan)?.hash !== trials.run({ ...plan, seed: `${plan.seed}~` })?.hash,
    )
  }

  /**
   * Tries a network with constant latency, since failures often do not depend on network
   * randomness.
   */
  function tryFixedLatency(): boolean {
    return fixedLatencies.some((latency) =>
      accept({ ...best, network: limits.createNetwork(latency) }),
    )
  }

  /**
   * Removes what follows the violation. A property that is checked at the end, such as a history
   * property, may also fail at an earlier end, but a liveness property is then not evaluated.
   */
  function shortenRun(): void {
    if (control.isLiveness) return
    const end = best.until ?? scenario.until
    if (violationTime < end) {
      accept(cutAfterViolation(best, violationTime, end))
      return
    }
    for (;;) {
      const plan = best
      const simpler = listSimplerTimes(plan.until ?? scenario.until).filter((time) => time > 0)
      if (!simpler.some((until) => accept({ ...plan, until }))) return
    }
  }

  /** Removes the operations and the faults of single nodes that cannot have led to the violation. */
  function cutOutsideCausalPast(): void {
    const { faults, operations } = measurePlan(scenario, best, 0)
    if (faults + operations <= fewEntriesMax || stop()) return
    const run = trialLog.replayOrCompute(() => trials.run(best, { recordSent: true }))
    if (run === null) return
    accept(cutUnusedOperations(best, run))
    const isInPast = createCausalPastTest(run.sent!, run.violations[0]!)
    const isKept = ({ at, fault }: TimedFault) =>
      !('node' in fault) || isRecovery(fault) || isInPast(fault.node, at)
    accept({ ...best, faults: best.faults.filter(isKept) })
  }

  /**
   * Replaces fault triggers with the timed faults that they injected, so that each can be removed
   * or shortened separately.
   */
  function replaceTriggers(): void {
    const plan = best
    const conditions = plan.conditions.filter((index) => !('trigger' in scenario.faults[index]!))
    if (conditions.length === plan.conditions.length || stop()) return
    const triggered = trialLog.replayOrCompute(() => trials.run(plan)?.triggered) ?? []
    // A timed fault precedes the other events of its instant, whereas a triggered one follows its
    // cause. One µs later, it does too.
    for (const shift of [1, 0]) {
      const timed = triggered.map(({ at, fault }) => ({ at: at + shift, fault }))
      if (accept({ ...plan, conditions, faults: sortByTime([...plan.faults, ...timed]) })) return
    }
  }

  function removeFaults(): void {
    const plan = best
    const timed = plan.faults.map((fault) => ({ fault }))
    const conditional = plan.conditions.map((condition) => ({ condition }))
    type Part = { fault: TimedFault } | { condition: number }
    const withFaults = (parts: readonly Part[]) => ({
      ...plan,
      faults: parts.flatMap((part) => ('fault' in part ? [part.fault] : [])),
      conditions: parts.flatMap((part) => ('condition' in part ? [part.condition] : [])),
    })
    const groupings = faultGroupings.map(
      (getGroup) => (part: Part) => ('fault' in part ? getGroup(part.fault) : 'conditional'),
    )
    minimiseEntries<Part>('faults', [...timed, ...conditional], withFaults, groupings)
  }

  /** Earlier faults give shorter traces. */
  function moveFaultsEarlier(): void {
    const { faults } = best
    if (faults.length === faultCountWhenMoved || faults.length > fewEntriesMax) return
    faultCountWhenMoved = faults.length
    while (
      getFirstFaultTime(best) >= lateFaultThreshold &&
      listEarlierPlans(earlierPlanCount).some(accept)
    );
  }

  /** Returns up to `count` plans with earlier faults; none if the scenario fixes a fault's time. */
  function listEarlierPlans(count: number): Plan[] {
    const plan = best
    return plan.faults.some((timed) => limits.isScripted(timed))
      ? []
      : listEarlierVariants(plan, count)
  }

  function removeOperations(): void {
    const plan = best
    const all = listScriptEntries(plan).operation
    const withOperations = (parts: typeof all) => ({
      ...plan,
      operations: groupOperations(Object.keys(plan.operations), parts),
    })
    minimiseEntries('operations', all, withOperations, [({ node }) => node])
  }

  function removeNodes(): void {
    const plan = best
    const nodes = plan.nodes ?? Object.keys(scenario.nodes)
    // A driver is the node that runs the body of an inline test, which refers to all the others.
    if (nodes.some((id) => scenario.nodes[id]!.definition.isDriver)) return
    const keepsServers = !stop() && trialLog.replayOrCompute(() => control.failsByOmission())
    const isNeeded = (id: string) => keepsServers && !scenario.nodes[id]!.definition.client
    const withNodes = (subset: readonly string[]) => {
      const kept = new Set(subset)
      return { ...plan, nodes: nodes.filter((id) => isNeeded(id) || kept.has(id)) }
    }
    const others = nodes.filter((id) => !isNeeded(id))
    minimiseEntries('nodes', others, withNodes)
  }

  /**
   * Replaces network randomness with one pin (a fixed outcome and arrival time) per message, so
   * that irrelevant pins can then be removed.
   */
  function pinNetwork(): void {
    if (tryFixedLatency() || isStopped) return
    const sent = trialLog.replayOrCompute(() => trials.run(best, { recordSent: true })?.sent)
    if (sent === undefined) return
    accept({
      ...best,
      network: limits.createNetwork(limits.computeMedianLatency(sent), sent.map(toPin)),
    })
  }

  function removePins(): void {
    const plan = best
    const { network } = plan
    if (!network) return
    const withPins = (pins: readonly Pin[]) => ({ ...plan, network: { ...network, pins } })
    minimiseEntries('pins', network.pins, withPins, pinGroupings)
  }

  function removeTimerPins(): void {
    const plan = best
    if (plan.timers === undefined) return
    const { timers: all, ...rest } = plan
    minimiseEntries('timers', all, (timers) => (timers.length === 0 ? rest : { ...rest, timers }))
  }

  /**
   * Removes whole groups of entries, and then any by delta debugging. Entries that have survived
   * that once are unlikely to go in large chunks.
   */
  function minimiseEntries<Part>(
    kind: string,
    parts: readonly Part[],
    toPlan: (parts: readonly Part[]) => Plan,
    groupings: readonly ((part: Part) => unknown)[] = [],
  ): void {
    if (parts.length === 0 || accept(toPlan([]))) return
    const isFirst = !minimised.has(kind)
    minimised.add(kind)
    let kept = parts
    for (const getGroup of isFirst ? groupings : [])
      for (const group of new Set(kept.map(getGroup))) {
        const rest = kept.filter((part) => getGroup(part) !== group)
        if (kept.length > fewEntriesMax && rest.length > 0 && accept(toPlan(rest))) kept = rest
      }
    const fails = (subset: readonly Part[]) => subset.length > 0 && accept(toPlan(subset))
    minimise(kept, fails, stop, isFirst ? undefined : 1)
  }

  /** Excludes variants that end later than the original if faults must end. */
  function listSimplerFaults(index: number): TimedFault[] {
    const { faults } = best
    const timed = faults[index]!
    const end = getEndTime(timed)
    const locations = getNodeLocations(scenario)
    return listFaultVariants(timed, best.nodes, locations).filter(
      (variant) =>
        limits.allowsFault(faults, index, variant) &&
        (getEndTime(variant) <= end || !mustEndFaults()),
    )
  }

  /** Rounds each fixed timer delay (`after`) within the range that its node asked for. */
  function simplifyTimers(): void {
    const { timers = [], nodes = Object.keys(scenario.nodes) } = best
    if (timers.length === 0 || stop()) return
    const ranges = trialLog.replayOrCompute(() => {
      const recorder = new TimerRanges(timers, nodes)
      trials.run(best, { timers: recorder })
      return timers.map((pin) => recorder.find(pin))
    })
    for (const [index, range] of ranges.entries())
      simplify(
        () => {
          const pin = best.timers![index]!
          return listSimplerTimers(pin).filter(
            ({ after }) => range === undefined || isNoFurtherOut(after, pin.after, range),
          )
        },
        (timer) => ({ ...best, timers: best.timers!.with(index, timer) }),
      )
  }

  /** Rounds times, shortens faults and simplifies pins. */
  function simplifyValues(): void {
    const listFew = (entries: readonly unknown[]) =>
      entries.length > fewEntriesMax ? [] : entries.keys()
    for (const index of listFew(best.faults))
      simplify(
        () => listSimplerFaults(index),
        (fault) => ({ ...best, faults: best.faults.with(index, fault) }),
      )
    for (const [node, operations] of Object.entries(best.operations))
      for (const index of listFew(operations))
        simplify(
          () =>
            listSimplerOperations(best.operations[node]![index]).filter((variant) =>
              limits.allowsOperation(node, variant),
            ),
          (operation) => ({
            ...best,
            operations: {
              ...best.operations,
              [node]: best.operations[node]!.with(index, operation),
            },
          }),
        )
    for (const index of listFew(best.network?.pins ?? []))
      simplify(
        () => {
          const pin = best.network!.pins[index]!
          return listSimplerPins(pin).filter((variant) => limits.allowsPin(pin, variant))
        },
        (pin) => ({
          ...best,
          network: { ...best.network!, pins: best.network!.pins.with(index, pin) },
        }),
      )
    simplifyTimers()
  }

  function simplify<Part>(simpler: () => readonly Part[], withPart: (part: Part) => Plan): void {
    while (!isStopped && simpler().some((part) => accept(withPart(part))));
  }

  return {
    get plan() {
      return best
    },
    get isStopped() {
      return isStopped
    },
    shrink,
    dropRedundantEndTime,
  }
}

/** Faults are moved earlier only if the first occurs at or after this time. */
const lateFaultThreshold = ms(100)

/** The most trials in one call of `tryOtherSeeds`, roughly, and the most for one removal. */
const seedAttemptsMax = 200
const seedsPerRemovalMax = 16
/** The same with a real database, where a trial takes a large part of a second. */
const slowSeedsMax = 4
/** The number of earlier start times to try for the faults. */
const earlierPlanCount = 16
/** More entries of one kind than this are worth grouping, and too many to round one by one. */
const fewEntriesMax = 8
