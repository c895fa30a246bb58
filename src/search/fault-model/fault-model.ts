// The one answer to the question of what a scenario allows. If a search or a shrinker went beyond that,
// correct code would fail, and a counterexample would still fail once the real bug is fixed.
//
// Generators are opaque functions, and a plan does not record where its faults came from, so the answer
// has three values. A search or a shrinker adds only what is `allowed`. A replay objects only to what is
// `forbidden`, because a wrong objection could hide a bug. An entry that is `unknown` may stay in a plan.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import {
  countBudgetConflicts,
  filterByGeneratorBudgets,
  isTemporaryOutage,
} from '../../simulator/faults/admission.ts'
import { getActionDuration, isFaultAction } from '../../simulator/faults/call-fault.ts'
import type { CallAction, Fault, TimedFault } from '../../simulator/faults/fault.ts'
import { FaultOrigins } from '../../simulator/faults/fault-origins.ts'
import type { GeneratorContext, Span } from '../../simulator/faults/generator.ts'
import { listUnavoidableFaults } from '../../simulator/faults/program-faults.ts'
import { isRecovery } from '../../simulator/faults/recovery.ts'
import {
  isServiceFaults,
  type ServiceFaultSettings,
} from '../../simulator/faults/service-faults.ts'
import { getDuration } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { listJitterFaults } from '../../simulator/simulation/scenario/jitter.ts'
import { getFaultContext } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { formatPinKey, type Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { AllowedDeliveries } from './allowed-deliveries.ts'
import { FaultTemplates, listPrograms } from './fault-templates.ts'
import { getFaultsEnd, indexLinkPins, restrictPin } from './late-pins.ts'
import { findExcess, LinkTable } from './link-table.ts'
import { type Allowance, allowsArrivals, OutageLimiter } from './outage-limiter.ts'
import {
  findPossibleFaults,
  getAction,
  isServiceFault,
  isSimilar,
  type PossibleFaults,
} from './possible-faults.ts'
import { WorkloadLimits } from './workload-limits.ts'

export type Judgement = 'allowed' | 'forbidden' | 'unknown'

export interface DisallowedPin {
  readonly pin: Pin
  /** Whether it disturbs its message after the faults have ended. */
  readonly isLate: boolean
}

/** An outage that no generator could have drawn outweighs all conflicts that a seed may have. */
const impossibleFaultWeight = 1_000_000

export class FaultModel {
  readonly scenario: Scenario
  /** The nodes of the system under test, and the time in µs by which all faults must end. */
  readonly context: GeneratorContext
  readonly origins: FaultOrigins
  readonly links: LinkTable
  readonly workload: WorkloadLimits
  /** Whether a trigger's callbacks may inject any fault, which shrinking then writes into the plan. */
  readonly hasCustomTrigger: boolean
  private readonly services: readonly ServiceFaultSettings[]
  private readonly possibleBySeed = new Map<string, PossibleFaults>()
  // These parts are costly, and are made when they are first needed.
  private cachedTemplates: FaultTemplates | undefined
  private cachedDeliveries: AllowedDeliveries | undefined
  private cachedPossibleLinks: LinkTable | undefined

  /** @param scenario The variant for a plan's parameters. */
  constructor(scenario: Scenario) {
    const { faults } = scenario
    this.scenario = scenario
    this.context = getFaultContext(scenario)
    const generators = faults.filter((source) => 'generate' in source)
    this.origins = new FaultOrigins(generators, this.context)
    this.links = new LinkTable(scenario, 'likely')
    this.workload = new WorkloadLimits(scenario)
    this.hasCustomTrigger = faults.some((source) => 'trigger' in source && !isServiceFaults(source))
    this.services = faults.filter(isServiceFaults).map(({ service }) => service)
  }

  /** The faults that a search may inject at times of its choice. */
  get templates(): FaultTemplates {
    return (this.cachedTemplates ??= new FaultTemplates(this.origins))
  }

  /** What a search may do to individual messages. */
  get deliveries(): AllowedDeliveries {
    return (this.cachedDeliveries ??= new AllowedDeliveries(this.links, this.templates))
  }

  /**
   * Judges a fault by its kind, its node and its duration. Budgets concern a whole schedule: see
   * `countExcessFaults`.
   * @param seed That of the plan, for which a generator may draw what its samples lack.
   */
  judgeFault(timed: TimedFault, seed: string): Judgement {
    const { fault } = timed
    if (this.isScripted(timed) || this.isUnavoidable(fault, seed)) return 'allowed'
    if (this.services.some((service) => isServiceFault(service, fault))) return 'allowed'
    if (!this.isPossible(fault, seed)) return this.hasCustomTrigger ? 'unknown' : 'forbidden'
    return this.isGenerated(timed) ? 'allowed' : 'unknown'
  }

  /**
   * Judges a pin (the fixed arrival times of one message).
   * @param allowance That of its message in a run. No pin is known to be allowed without one.
   */
  judgePin(pin: Pin, seed: string, allowance?: Allowance): Judgement {
    const { canLose, canDelay, canDuplicate } = this.getPossibleFaults(seed)
    const delayMax = canDelay ? Infinity : this.possibleLinks.get(pin).latencyMax
    const bounds = { canLose, delayMax, copyDelayMax: canDuplicate ? Infinity : -1 }
    if (findExcess(bounds, pin.arrivals) === undefined)
      return allowance && allowsArrivals(allowance, pin.arrivals) ? 'allowed' : 'unknown'
    // The pin may record the effect of another fault.
    const mayBeEffect = pin.over !== undefined || this.services.length > 0 || this.hasCustomTrigger
    return mayBeEffect ? 'unknown' : 'forbidden'
  }

  /** Whether the scenario prescribes this fault with this time, so that neither may change. */
  isScripted({ at, fault }: TimedFault): boolean {
    // Only listed faults can have a predicate, and a plan holds copies of those.
    if (fault.type === 'delay' && fault.where !== undefined) return true
    return this.scenario.faults.some(
      (source) => 'at' in source && source.at === at && equal(source.fault, fault),
    )
  }

  /** Whether one of the scenario's generators could have drawn this fault. */
  isGenerated(timed: TimedFault): boolean {
    const drawn = this.origins.restoreOutage(timed.fault)
    return !this.isScripted(timed) && this.origins.listGenerators(drawn).length > 0
  }

  /**
   * Whether the fault at `index` of a schedule may be replaced by `variant`. A value may change only
   * within its declared range or, if it is already outside (as in a hand-written plan), towards it.
   */
  allowsFaultChange(schedule: readonly TimedFault[], index: number, variant: TimedFault): boolean {
    const current = schedule[index]!
    // Reducing an outage to one of its nodes removes the faults of the others.
    if (variant.fault.type !== current.fault.type) return true
    if (this.isScripted(current)) return false
    return (
      this.allowsTimes(current.fault, variant.fault) &&
      this.countOverBudget(schedule.with(index, variant)) <= this.countOverBudget(schedule)
    )
  }

  /** Whether a pin may be replaced by `variant`. */
  allowsPinChange(current: Pin, variant: Pin): boolean {
    const { latencyMin, latencyMax, isLossy } = this.links.get(current)
    const losesDamagedCopy =
      current.damage !== variant.damage && variant.arrivals.length < current.arrivals.length
    // The bug may be in that handler, and its fix need not survive a loss.
    if (losesDamagedCopy && this.handlesDamage(current.to)) return false
    if (variant.arrivals.length === 0)
      return isLossy || this.deliveries.getLimitsUnder(current, []).loss !== null
    const range: Span = [latencyMin, latencyMax]
    return (
      variant.arrivals.length < current.arrivals.length ||
      variant.arrivals.every((delay, copy) => isNoFurtherOut(delay, current.arrivals[copy]!, range))
    )
  }

  private handlesDamage(node: string): boolean {
    const { nodes, versions } = this.scenario
    return [nodes[node], ...Object.values(versions)].some((spec) => spec?.definition.corrupted)
  }

  /**
   * Measures how far a schedule exceeds the generators' limits on nodes that are down at once. A
   * change must not raise it. A seed's own faults may conflict with listed ones, or with those of
   * another generator for the same nodes, so it need not start at 0.
   */
  countOverBudget(schedule: readonly TimedFault[]): number {
    const conflicts = countBudgetConflicts(this.origins, schedule)
    if (conflicts === 0) return 0
    const outages = schedule.filter(
      (timed) => isTemporaryOutage(timed.fault) && this.isGenerated(timed),
    )
    const impossible = outages.length - filterByGeneratorBudgets(this.origins, outages).length
    return conflicts + impossible * impossibleFaultWeight
  }

  /** Counts the generated faults that exceed a budget, or join others to an overlong outage. */
  countExcessFaults(faults: readonly TimedFault[], outages = this.createOutageLimiter()): number {
    const generated = faults.filter((timed) => this.isGenerated(timed))
    let count = this.countOverBudget(generated)
    for (const { at, fault } of generated) {
      const lasts = getDuration(fault) ?? Infinity
      const limit = this.templates.findOutageLimit(fault)
      if (limit === undefined) continue
      if (lasts > outages.getDurationMax(fault, at, limit)) count++
      outages.addFault(fault, at, lasts, limit)
    }
    return count
  }

  /** Lists the outages of a schedule that certainly exceed the budgets of their generators. */
  listForbiddenOutages(schedule: readonly TimedFault[]): TimedFault[] {
    const { origins } = this
    if (this.hasCustomTrigger) return []
    const outages = schedule.filter(
      (timed) =>
        isTemporaryOutage(timed.fault) &&
        !this.isScripted(timed) &&
        origins.canDraw(timed.fault) &&
        origins.listGenerators(timed.fault).every(({ within }) => within !== undefined),
    )
    const admitted = new Set(filterByGeneratorBudgets(origins, outages))
    return outages.filter((timed) => !admitted.has(timed))
  }

  /** Returns the record of one run's outages. See `OutageLimiter` for the parameter. */
  createOutageLimiter(boundsLosses = false): OutageLimiter {
    return new OutageLimiter(this.scenario, this.deliveries, boundsLosses)
  }

  /** Lists the pins of a run with `recordSent` that are not known to be allowed. */
  listDisallowedPins({ plan, sent, healedAt }: Run, boundsLosses = false): DisallowedPin[] {
    const outages = this.createOutageLimiter(boundsLosses)
    this.countExcessFaults(plan.faults, outages)
    const pins = indexLinkPins(plan)
    const end = healedAt === undefined ? null : getFaultsEnd(this.scenario, healedAt)
    return sent!.flatMap((each) => {
      const allowance = outages.getAllowance(each, each.message.type, each.at)
      const pin = pins.get(formatPinKey(each))
      if (pin !== undefined) {
        const isLate = end !== null && restrictPin(pin, allowance.link, each.at, end) !== pin
        if (isLate || this.judgePin(pin, plan.seed, allowance) !== 'allowed') return { pin, isLate }
      }
      allowance.use(pin?.arrivals ?? [allowance.link.latencyMin])
      return []
    })
  }

  /** Like `restrictPin`, but changes only a pin that is certainly late. */
  restrictLatePin(pin: Pin, seed: string, sentAt: Micros, healedAt: Micros): Pin | null {
    const { canStayCut, degradedLatencyMax } = this.getPossibleFaults(seed)
    // Pins may have taken the place of such a partition.
    if (canStayCut && pin.arrivals.length === 0) return pin
    const { at, grace } = getFaultsEnd(this.scenario, healedAt)
    // A message that is sent on a degraded link keeps its latency when the link heals.
    const end = { at, grace: Math.max(grace, degradedLatencyMax) }
    return restrictPin(pin, this.possibleLinks.get(pin), sentAt, end)
  }

  private get possibleLinks(): LinkTable {
    return (this.cachedPossibleLinks ??= new LinkTable(this.scenario, 'possible'))
  }

  private getPossibleFaults(seed: string): PossibleFaults {
    return getOrCreate(this.possibleBySeed, seed, () =>
      findPossibleFaults(this.scenario, seed, this.templates.sampled),
    )
  }

  /** Whether a healthy machine has this fault, so that the scenario need not declare it. */
  private isUnavoidable(fault: Fault, seed: string): boolean {
    const jitter = listJitterFaults(this.scenario, seed)
    if (jitter.length > 0) return jitter.some((timed) => isSimilar(timed.fault, fault))
    const ofPrograms = listPrograms(this.scenario).flatMap(listUnavoidableFaults)
    return fault.type === 'runtime' || ofPrograms.some((each) => isSimilar(each, fault))
  }

  private isPossible(fault: Fault, seed: string): boolean {
    const { examples, canLose, canDelay } = this.getPossibleFaults(seed)
    const action = getAction(fault)
    if (isRecovery(fault) || (action.type === 'drop' && canLose)) return true
    if (action.type === 'hold' && canDelay) return true
    const lasts = getActionDuration(action)
    return examples.some((each) => isSimilar(each, fault) && lasts <= this.getDurationMax(each))
  }

  /** The longest duration in µs of faults like this one; infinity if no range is declared. */
  private getDurationMax(example: Fault): number {
    const limits = this.listRanges(example).map(({ lasts }) => lasts?.[1] ?? Infinity)
    return limits.length === 0 ? Infinity : Math.max(getActionDuration(example), ...limits)
  }

  /** Lists the ranges that a fault has under each generator that may have drawn it. */
  private listRanges(fault: Fault): Partial<Record<'lasts' | 'by', Span>>[] {
    const drawn = this.origins.restoreOutage(fault)
    return this.origins.listGenerators(drawn).map((it) => it.ranges?.(drawn, this.context) ?? {})
  }

  private allowsAction(current: CallAction, variant: CallAction): boolean {
    if (this.services.length > 0)
      return this.services.some(({ lastFor }) =>
        isNoFurtherOut(getActionDuration(variant), getActionDuration(current), lastFor),
      )
    return !isFaultAction(current) || !isFaultAction(variant) || this.allowsTimes(current, variant)
  }

  /** Checks a fault's duration (`lasts`) and added delay (`by`) against its possible generators. */
  private allowsTimes(current: Fault, variant: Fault): boolean {
    if (current.type === 'call' && variant.type === 'call')
      return this.allowsAction(current.action, variant.action)
    const sources = this.listRanges(current)
    if (sources.length === 0) return true
    const getTime = (fault: object, field: string) =>
      (fault as Record<string, Micros | undefined>)[field] ?? Infinity
    return sources.some((ranges) =>
      (['lasts', 'by'] as const).every((field) => {
        const time = getTime(current, field)
        return isNoFurtherOut(getTime(variant, field), time, ranges[field] ?? [time, time])
      }),
    )
  }
}

/** Whether `value` is within the range, or between the range and `current`. */
export function isNoFurtherOut(value: Micros, current: Micros, [min, max]: Span): boolean {
  return value >= Math.min(min, current) && value <= Math.max(max, current)
}
