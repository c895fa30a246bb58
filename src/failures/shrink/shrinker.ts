// Greedily shrinks a plan: the faults, operations and other inputs of a failing run. A run may be
// expensive, so the passes go from the most gain for a trial to the least: likely cuts (see
// `likely-cuts.ts`); delta debugging of faults, operations, nodes and pins (fixed delays of
// individual messages or timers) until nothing more can go; removals under other seeds; naming
// the messages that a fault had to hit; removing operations while the faults follow their calls;
// the simplification of the values and times that remain; and last the removal of faults that only
// shift timers or pins.
//
// The passes are deterministic, so an interrupted search can resume from its `TrialLog`.

import { listDatabases, listPrograms } from '../../search/fault-model/fault-templates.ts'
import { hasOwnRules, listLastingChanges } from '../../search/fault-model/link-table.ts'
import { getOriginalSeed } from '../../search/runs/run-name.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { isRecovery } from '../../simulator/faults/recovery.ts'
import { restrictFault } from '../../simulator/faults/restriction.ts'
import { affectsLinks } from '../../simulator/faults/traits.ts'
import { ms } from '../../simulator/kernel/time.ts'
import {
  keepOnlyNodes,
  listPlanNodes,
  type Plan,
} from '../../simulator/simulation/scenario/plan.ts'
import { type Pin, toPin } from '../../simulator/simulation/transport/pinned-network.ts'
import { findShrinks } from '../plans/generated-operations.ts'
import { minimize } from '../plans/minimize.ts'
import { fewEntriesMax, measurePlan } from '../plans/plan-size.ts'
import { groupOperations, listScriptEntries } from '../plans/script.ts'
import {
  getFirstFaultTime,
  listEarlierVariants,
  listSimplerTimes,
} from '../plans/simplifications.ts'
import { removeShiftingFaults } from './aligned-removal.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'
import { replaceDrifts } from './drift-replacement.ts'
import { FaultNarrower } from './fault-narrowing.ts'
import {
  createCausalPastTest,
  cutAfterViolation,
  faultGroupings,
  listOperationCuts,
  pinGroupings,
} from './likely-cuts.ts'
import { OperationShrinker } from './operation-shrinker.ts'
import { ValueSimplifier } from './value-simplifier.ts'

/** One shrinking attempt, which proposes ever simpler candidates to a `BestPlan`. */
export class Shrinker {
  /** Faults are moved again only once some have been removed. */
  private faultCountWhenMoved = 0
  /** The kinds of entries that delta debugging has been through once. */
  private readonly minimized = new Set<string>()
  private readonly context: ShrinkContext
  private readonly best: BestPlan
  private readonly operations: OperationShrinker

  constructor(context: ShrinkContext, best: BestPlan) {
    this.context = context
    this.best = best
    this.operations = new OperationShrinker(context, best)
  }

  shrink(): void {
    const narrower = new FaultNarrower(this.context, this.best)
    this.shortenRun()
    this.tryFixedLatency()
    this.cutOutsideCausalPast()
    do {
      do this.removeEntries()
      while (this.tryOtherSeeds())
    } while (
      replaceDrifts(this.context, this.best) ||
      narrower.narrowFaults() ||
      this.operations.removeBeforeFaults() ||
      this.simplifyAndRemove() ||
      removeShiftingFaults(this.context, this.best)
    )
    this.operations.takeShortcuts()
  }

  /** Removes entries until none can go. */
  private removeEntries(): void {
    for (;;) {
      const before = serialize(this.best.plan)
      this.shortenRun()
      this.replaceTriggers()
      this.removeFaults()
      this.moveFaultsEarlier()
      this.removeOperations()
      this.operations.removeIdle()
      this.removeNodes()
      if (!this.best.plan.network) this.pinNetwork()
      this.removePins()
      this.removeTimerPins()
      this.removePinnedDraws()
      if (this.best.stop() || serialize(this.best.plan) === before) return
    }
  }

  /** Returns whether simpler values have made some entry unnecessary. */
  private simplifyAndRemove(): boolean {
    const countEntries = () => {
      const { faults, operations, nodes, pins } = measurePlan(
        this.context.scenario,
        this.best.plan,
        0,
      )
      return faults + operations + nodes + pins
    }
    const before = countEntries()
    this.operations.shrinkGenerated('values')
    new ValueSimplifier(this.context, this.best).simplifyValues()
    this.removeEntries()
    return countEntries() < before
  }

  /**
   * Tries each removal under other seeds. Nodes still draw random numbers, and with different draws
   * the failure may need fewer entries or occur earlier. Removing all pins is tried first, because
   * they are the most numerous.
   */
  private tryOtherSeeds(): boolean {
    const plan = this.best.plan
    const { network } = plan
    // The remaining draws of real code are mostly ids and jitter, which seldom replace its one fault.
    const isOneCallFault = plan.faults.length === 1 && plan.faults[0]!.fault.type === 'call'
    const hasRealCode = listPrograms(this.context.scenario).length > 0
    if (hasRealCode && isOneCallFault && network?.pins.length === 0) return false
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
    if (candidates.length === 0 || this.best.stop() || !this.dependsOnSeed()) return false
    const seedsMax =
      listDatabases(this.context.scenario).length > 0 ? slowSeedsMax : seedsPerRemovalMax
    const attempts = Math.min(seedsMax, Math.ceil(seedAttemptsMax / candidates.length))
    for (let attempt = 1; attempt <= attempts; attempt++)
      for (const candidate of candidates) {
        if (this.best.isStopped) return false
        if (
          this.best.accept({
            ...candidate(),
            seed: `${getOriginalSeed(this.context.original.plan.seed)}~${attempt}`,
          })
        )
          return true
      }
    return false
  }

  private dependsOnSeed(): boolean {
    const plan = this.best.plan
    if (this.best.stop()) return false
    return this.context.trialLog.replayOrCompute(
      () =>
        this.context.trials.run(plan)?.hash !==
        this.context.trials.run({ ...plan, seed: `${plan.seed}~` })?.hash,
    )
  }

  /**
   * Tries a network with constant latency, since failures often do not depend on network
   * randomness.
   */
  private tryFixedLatency(): boolean {
    const { fixedLatencies, faultModel } = this.context
    return fixedLatencies.some((latency) =>
      this.best.accept({ ...this.best.plan, network: faultModel.links.createNetwork(latency) }),
    )
  }

  /**
   * Removes what follows the violation. A property that is checked at the end, such as a history
   * property, may also fail at an earlier end, but a liveness property is then not evaluated.
   */
  private shortenRun(): void {
    if (this.context.control.isLiveness) return
    const end = this.best.plan.until ?? this.context.scenario.until
    if (this.best.violationTime < end) {
      this.best.accept(cutAfterViolation(this.best.plan, this.best.violationTime, end))
      return
    }
    for (;;) {
      const plan = this.best.plan
      const simpler = listSimplerTimes(plan.until ?? this.context.scenario.until).filter(
        (time) => time > 0,
      )
      if (!simpler.some((until) => this.best.accept({ ...plan, until }))) return
    }
  }

  /** Removes the operations and the faults of single nodes that cannot have led to the violation. */
  private cutOutsideCausalPast(): void {
    const { faults, operations } = measurePlan(this.context.scenario, this.best.plan, 0)
    if (faults + operations <= fewEntriesMax || this.best.stop()) return
    const run = this.context.trialLog.replayOrCompute(() =>
      this.context.trials.run(this.best.plan, { recordSent: true }),
    )
    if (run === null) return
    listOperationCuts(this.best.plan, run).some((plan) => this.best.accept(plan))
    const isInPast = createCausalPastTest(run.sent!, run.violations[0]!)
    const isKept = ({ at, fault }: TimedFault) =>
      !('node' in fault) || isRecovery(fault) || isInPast(fault.node, at)
    this.best.accept({ ...this.best.plan, faults: this.best.plan.faults.filter(isKept) })
  }

  /**
   * Replaces fault triggers with the timed faults that they injected, so that each can be removed
   * or shortened separately.
   */
  private replaceTriggers(): void {
    const plan = this.best.plan
    const conditions = plan.conditions.filter(
      (index) => !('trigger' in this.context.scenario.faults[index]!),
    )
    if (conditions.length === plan.conditions.length || this.best.stop()) return
    const triggered =
      this.context.trialLog.replayOrCompute(() => this.context.trials.run(plan)?.triggered) ?? []
    // A timed fault precedes the other events of its instant, whereas a triggered one follows its
    // cause. One µs later, it does too.
    for (const shift of [1, 0]) {
      const timed = triggered.map(({ at, fault }) => ({
        at: fault.type === 'call' ? at : at + shift,
        fault,
      }))
      if (this.best.accept({ ...plan, conditions, faults: sortByTime([...plan.faults, ...timed]) }))
        return
    }
  }

  private removeFaults(): void {
    const plan = this.best.plan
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
    this.minimizeEntries<Part>('faults', [...timed, ...conditional], withFaults, groupings)
  }

  /** Earlier faults give shorter traces. */
  private moveFaultsEarlier(): void {
    const { faults } = this.best.plan
    if (faults.length === this.faultCountWhenMoved || faults.length > fewEntriesMax) return
    this.faultCountWhenMoved = faults.length
    while (
      getFirstFaultTime(this.best.plan) >= lateFaultThreshold &&
      this.listEarlierPlans(earlierPlanCount).some((plan) => this.best.accept(plan))
    );
  }

  /** Returns up to `count` plans with earlier faults; none if the scenario fixes a fault's time. */
  private listEarlierPlans(count: number): Plan[] {
    const plan = this.best.plan
    return plan.faults.some((timed) => this.context.faultModel.isScripted(timed))
      ? []
      : listEarlierVariants(plan, count)
  }

  private removeOperations(): void {
    this.operations.shrinkGenerated('length')
    const plan = this.best.plan
    const clients = Object.keys(plan.operations).filter((id) => !findShrinks(plan.operations[id]!))
    const all = listScriptEntries(plan).operation.filter(({ node }) => clients.includes(node))
    const withOperations = (parts: Readonly<typeof all>) => ({
      ...plan,
      operations: { ...plan.operations, ...groupOperations(clients, parts) },
    })
    this.minimizeEntries('operations', all, withOperations, [({ node }) => node])
  }

  private removeNodes(): void {
    const plan = this.best.plan
    const nodes = listPlanNodes(this.context.scenario, plan)
    // A driver is the node that runs the body of an inline test, which refers to all the others.
    if (nodes.some((id) => this.context.scenario.nodes[id]!.definition.isDriver)) return
    const keepsServers =
      !this.best.stop() &&
      this.context.trialLog.replayOrCompute(() => this.context.control.silence.failsBySilence())
    const isNeeded = (id: string) =>
      keepsServers && !this.context.scenario.nodes[id]!.definition.client
    const withNodes = (subset: readonly string[]) => {
      const kept = new Set(subset)
      const remains = (id: string) => isNeeded(id) || kept.has(id)
      // A plan may not pin the timer of an absent node.
      const timers = plan.timers?.filter(({ node }) => remains(node))
      const removed = new Set(nodes.filter((id) => !remains(id)))
      const faults = plan.faults.map((timed) => this.removeLinks(timed, removed))
      const smaller = keepOnlyNodes(this.context.scenario, plan, nodes.filter(remains))
      return { ...smaller, faults, ...(timers && { timers }) }
    }
    const others = nodes.filter((id) => !isNeeded(id))
    this.minimizeEntries('nodes', others, withNodes)
  }

  /**
   * Takes the links of removed nodes out of a generated fault. Any other fault keeps the nodes that it
   * names in the plan: with smaller sides, a partition might leave no majority.
   */
  private removeLinks(timed: TimedFault, removed: ReadonlySet<string>): TimedFault {
    if (!affectsLinks(timed.fault) || !this.context.faultModel.isGenerated(timed)) return timed
    return { ...timed, fault: restrictFault(timed.fault, removed) ?? timed.fault }
  }

  /**
   * Replaces network randomness with one pin (a fixed outcome and arrival time) per message, so
   * that irrelevant pins can then be removed.
   */
  private pinNetwork(): void {
    if (this.tryFixedLatency() || this.best.isStopped) return
    const sent = this.context.trialLog.replayOrCompute(
      () => this.context.trials.run(this.best.plan, { recordSent: true })?.sent,
    )
    if (sent === undefined) return
    const { scenario, faultModel, trialLog } = this.context
    const latency = faultModel.links.computeMedianLatency(sent)
    const withPins = (pins: Pin[]) => ({
      ...this.best.plan,
      network: faultModel.links.createNetwork(latency, pins),
    })
    // On a slow or dead link, hardly any pin could be removed again.
    const needsPins =
      (hasOwnRules(scenario) || listLastingChanges(scenario, this.best.plan).length > 0) &&
      trialLog.replayOrCompute(() => this.best.breaksLinkRules(withPins([])))
    if (!needsPins) this.best.accept(withPins(sent.map(toPin)))
  }

  private removePins(): void {
    const plan = this.best.plan
    const { network } = plan
    if (!network) return
    const withPins = (pins: readonly Pin[]) => ({ ...plan, network: { ...network, pins } })
    this.minimizeEntries('pins', network.pins, withPins, pinGroupings)
  }

  private removeTimerPins(): void {
    const plan = this.best.plan
    if (plan.timers === undefined) return
    const { timers: all, ...rest } = plan
    this.minimizeEntries('timers', all, (timers) =>
      timers.length === 0 ? rest : { ...rest, timers },
    )
  }

  private removePinnedDraws(): void {
    const { draws = {}, ...rest } = this.best.plan
    this.minimizeEntries('draws', Object.entries(draws), (kept) =>
      kept.length === 0 ? rest : { ...rest, draws: Object.fromEntries(kept) },
    )
  }

  /**
   * Removes whole groups of entries, and then any by delta debugging. Entries that have survived
   * that once are unlikely to go in large chunks.
   */
  private minimizeEntries<Part>(
    kind: string,
    parts: readonly Part[],
    toPlan: (parts: readonly Part[]) => Plan,
    groupings: readonly ((part: Part) => unknown)[] = [],
  ): void {
    if (parts.length === 0 || this.best.accept(toPlan([]))) return
    const isFirst = !this.minimized.has(kind)
    this.minimized.add(kind)
    let kept = parts
    for (const getGroup of isFirst ? groupings : [])
      for (const group of new Set(kept.map(getGroup))) {
        const rest = kept.filter((part) => getGroup(part) !== group)
        if (kept.length > fewEntriesMax && rest.length > 0 && this.best.accept(toPlan(rest)))
          kept = rest
      }
    const fails = (subset: readonly Part[]) => subset.length > 0 && this.best.accept(toPlan(subset))
    minimize(kept, fails, () => this.best.stop(), isFirst ? undefined : 1)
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
