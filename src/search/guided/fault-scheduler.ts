import { getOrCreate } from '../../simulator/data/collections.ts'
import { type Fault, heal, restart, resume, type TimedFault } from '../../simulator/faults/fault.ts'
import { type FaultGenerator, type Span, sortByTime } from '../../simulator/faults/generator.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import { faultTraits } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { type FaultTemplate, stopsNode } from '../fault-model/fault-templates.ts'
import { drawDuration, type RunContext } from './run-context.ts'

/** A scheduled fault, with its start time (`at`) and duration (`lasts`) in µs. */
export interface ScheduledFault extends FaultTemplate {
  readonly at: Micros
  lasts: Micros
  /** Whether a recovery action ends it. A replay has the shorter duration instead. */
  endsEarly: boolean
}

/**
 * Injects faults into a guided run (one that observes the nodes and aims its faults), and records
 * them. It keeps to each generator's budget: the limit on nodes down at once, which the generator's
 * `within` function enforces by dropping faults from a schedule.
 *
 * Generators can draw crashes in any density, so safety must not depend on it. Liveness may: if a
 * scenario's crashes are rare, its replicas may need the time in between to recover lost state. A
 * guided run can hold up that recovery, so the scheduler counts a node that has had a rare crash as
 * down for good, and reports when such nodes exceed the budget.
 * @param allowsRecovery Whether to refuse crashes that would set `mayPreventRecovery`.
 */
export class FaultScheduler {
  private readonly context: RunContext
  private readonly allowsRecovery: boolean
  /** Whether more nodes have had rare crashes than may be down at once. */
  mayPreventRecovery = false
  /** Each node's first crash from a generator that seldom crashes nodes, with its end removed. */
  private readonly rareCrashes = new Map<string, TimedFault>()
  private readonly scheduled: ScheduledFault[] = []
  /** The scheduled faults that have not ended. */
  private active: ScheduledFault[] = []
  /**
   * The outages that have ended since all nodes last ran. Under `together`, they decide which part
   * the overlapping ones count against.
   */
  private endedOutages: ScheduledFault[] = []
  /** The faults that generators drew before the run. */
  private readonly generated: TimedFault[]
  private readonly generatedBy = new Map<FaultGenerator, TimedFault[]>()
  /** Those of the plan, and those injected here. */
  private readonly slowdowns: TimedFault[]
  /** Whether a `heal` fault would end nothing but the faults injected here. */
  private readonly ownsNetwork: boolean

  constructor(context: RunContext, allowsRecovery: boolean) {
    this.context = context
    this.allowsRecovery = allowsRecovery
    const { faults, conditions } = context.simulation.plan
    this.generated = faults.filter((timed) => !context.faultModel.isScripted(timed))
    this.slowdowns = faults.filter(({ fault }) => slowsNode(fault))
    this.ownsNetwork =
      conditions.length === 0 &&
      !faults.some(({ fault }) => /^(?:partition|clog|degrade|delay|outage)$/.test(fault.type))
  }

  /** Lists the injected faults with their final durations, for a replay. */
  listFaults(): TimedFault[] {
    return this.scheduled.map(toTimedFault)
  }

  /**
   * Injects a fault at the first idle time from `earliest` on, for `min` to `max` µs or else the nearest allowed duration.
   * Returns `null` if that is not possible.
   */
  inject(template: FaultTemplate, earliest: Micros, [min, max]: Span): ScheduledFault | null {
    const { simulation, outages, random, end } = this.context
    const { fault, limits } = template
    const at = simulation.findIdleTime(earliest)
    const [shortest, longest] = limits.durations
    const clamp = (duration: Micros) => Math.min(longest, Math.max(shortest, duration))
    const lasts = Math.min(
      drawDuration(random, clamp(min), clamp(max)),
      end - at - 1,
      outages.getDurationMax(fault, at, limits.outage),
    )
    const candidate = { fault, limits, at, lasts, endsEarly: false }
    if (lasts < shortest || this.hasReachedCountMax(template)) return null
    if (this.prolongsSlowdown(candidate) || this.precedesRecoveryAction(candidate)) return null
    if (!this.isWithinBudget(candidate) || !this.admitRareCrash(template)) return null
    outages.addFault(fault, at, lasts, limits.outage)
    this.scheduled.push(candidate)
    this.active.push(candidate)
    if (slowsNode(fault)) this.slowdowns.push(toTimedFault(candidate))
    // `strikeLater` injects a fault after a delay.
    simulation.strikeLater(at - simulation.now, toTimedFault(candidate).fault)
    return candidate
  }

  /** Ends a fault at time `at`, unless that is too soon. Returns whether it is over by then. */
  endBy(scheduled: ScheduledFault, at: Micros): boolean {
    const { simulation } = this.context
    const { fault, limits } = scheduled
    if (scheduled.at + scheduled.lasts <= at) return true
    if (at - scheduled.at < limits.durations[0]) return false
    const wouldAlsoEnd = (other: ScheduledFault) =>
      other !== scheduled && other.at + other.lasts > at && haveSameRecovery(fault, other.fault)
    if (this.active.some(wouldAlsoEnd) || !('node' in fault || this.ownsNetwork)) return false
    const action =
      'node' in fault ? (fault.type === 'pause' ? resume : restart)(fault.node) : heal()
    simulation.strikeLater(at - simulation.now, action)
    scheduled.lasts = at - scheduled.at
    scheduled.endsEarly = true
    return true
  }

  /** Whether the recovery action of another fault would end this one too. */
  private precedesRecoveryAction({ fault, at }: ScheduledFault): boolean {
    return this.active.some(
      (other) =>
        other.endsEarly && other.at + other.lasts >= at && haveSameRecovery(fault, other.fault),
    )
  }

  /** Two slowdowns of a node count as one, unless a recovery time separates them. */
  private prolongsSlowdown({ fault, limits, at, lasts }: ScheduledFault): boolean {
    if (!slowsNode(fault)) return false
    const { recoveryTime } = limits.outage
    return this.slowdowns.some(
      (other) =>
        getNode(other.fault) === getNode(fault) &&
        at < getEndTime(other) + recoveryTime &&
        other.at < at + lasts + recoveryTime,
    )
  }

  /** Records the fault if it is a rare crash. Returns false if it must not be injected. */
  private admitRareCrash({ fault, limits }: FaultTemplate): boolean {
    if (fault.type !== 'crash' && fault.type !== 'wipe') return true
    if (!limits.isRare || this.rareCrashes.has(fault.node)) return true
    const permanent = { at: 0, fault: { type: fault.type, node: fault.node } }
    const all = [...this.rareCrashes.values(), permanent]
    const admitted = limits.generator.within?.(all, this.context.faultModel.context)
    if ((admitted?.length ?? 1) < all.length) {
      if (this.allowsRecovery) return false
      this.mayPreventRecovery = true
    }
    this.rareCrashes.set(fault.node, permanent)
    return true
  }

  private hasReachedCountMax({ fault, limits }: FaultTemplate): boolean {
    const isSameKind = (other: FaultTemplate) =>
      other.limits.generator === limits.generator && other.fault.type === fault.type
    return (
      Number.isFinite(limits.countMax) &&
      this.scheduled.filter(isSameKind).length >= limits.countMax
    )
  }

  private removeEndedFaults(): void {
    const isActive = ({ at, lasts }: ScheduledFault) => at + lasts >= this.context.simulation.now
    const outages = this.active.filter(({ fault }) => stopsNode(fault))
    if (outages.some(isActive)) this.endedOutages.push(...outages.filter((each) => !isActive(each)))
    else this.endedOutages = []
    this.active = this.active.filter(isActive)
  }

  private isWithinBudget(candidate: ScheduledFault): boolean {
    const { faultModel } = this.context
    const { generator } = candidate.limits
    this.removeEndedFaults()
    const ofGenerator = this.active.filter(({ limits }) => limits.generator === generator)
    // Without a budget, one node at a time is down, and one is slow.
    if (generator.within === undefined)
      return ![stopsNode, slowsNode].some(
        (hasEffect) =>
          hasEffect(candidate.fault) && ofGenerator.some(({ fault }) => hasEffect(fault)),
      )
    const drawn = getOrCreate(this.generatedBy, generator, () =>
      this.generated.filter(
        ({ fault }) =>
          fault.type === 'restart' || faultModel.origins.listGenerators(fault).includes(generator),
      ),
    )
    const ended = this.endedOutages.filter(({ limits }) => limits.generator === generator)
    const others = [...drawn, ...[...ended, ...ofGenerator].map(toTimedFault)]
    const countAdmitted = (faults: readonly TimedFault[]) =>
      faults.length === 0 ? 0 : generator.within!(sortByTime(faults), faultModel.context).length
    const admitted = countAdmitted([...others, toTimedFault(candidate)])
    return admitted > others.length || admitted > countAdmitted(others)
  }
}

/** Whether one recovery action would end both faults. */
function haveSameRecovery(a: Fault, b: Fault): boolean {
  return faultTraits[a.type].endedBy === faultTraits[b.type].endedBy && getNode(a) === getNode(b)
}

function slowsNode({ type }: Fault): boolean {
  return type === 'slow'
}

function getNode(fault: Fault): string | null {
  return 'node' in fault ? fault.node : null
}

function toTimedFault({ at, fault, lasts }: ScheduledFault): TimedFault {
  return { at, fault: { ...fault, lasts } as Fault }
}
