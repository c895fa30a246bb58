import { breaksLinkRules } from '../../search/fault-model/pin-correction.ts'
import { runOverheads } from '../../search/runs/run-costs.ts'
import { getOrCreate, sumBy } from '../../simulator/data/collections.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import { ms } from '../../simulator/kernel/time.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { ControlCheck } from '../trials/control-check.ts'
import type { SilenceTest } from '../trials/silence.ts'
import { dependsOnEnd } from '../trials/silence.ts'
import { attemptTrial } from '../trials/trial-runner.ts'
import { type RecordedSteps, recordSteps } from './record-steps.ts'
import { allTimings, SteeredRun, type Timing } from './steered-run.ts'
import { SteeringLimits } from './steering-limits.ts'
import { listActiveSteps, type StepList } from './step.ts'

/** The work of all attempts to shorten one failure. */
export interface StepWork {
  /** In events. */
  cost: number
  trials: number
}

/** The work that it took to reject a list, for each timing that was tried. */
type Rejections = Map<Timing, Pick<StepWork, 'cost' | 'trials'>>

/**
 * The shortest failing run so far, in one variant of a scenario. A candidate replaces it only as an
 * ordinary plan that shows the same failure, that the scenario allows, and that passes the
 * `ControlCheck`.
 */
export class ShortestRun {
  current: RecordedSteps
  readonly limits: SteeringLimits
  /**
   * Whether further messages may be lost or held back. False if silence alone may violate the
   * property, because that would prove nothing.
   */
  readonly mayAddLosses: boolean
  private readonly work: StepWork
  private readonly violation: Violation
  private readonly control: ControlCheck
  /** The end of the run, if the property depends on it. */
  private readonly until: number | undefined
  /** For each run that was current, the rejected trials by `identifyList`. */
  private readonly rejected = new WeakMap<RecordedSteps, Map<string, Rejections>>()

  /** @param workload The plan whose nodes and operations are known to be valid in `scenario`. */
  constructor(
    scenario: Scenario,
    start: RecordedSteps,
    workload: Plan,
    work: StepWork,
    wantsLosses: boolean,
    silence?: SilenceTest,
  ) {
    const { run, plan } = start
    const violation = run.violations[0]!
    this.current = start
    this.limits = new SteeringLimits(scenario)
    this.work = work
    this.violation = violation
    const eventLimit = 10 * run.events + 1_000
    const options = { network: plan.network!, eventLimit, silence }
    this.control = new ControlCheck(scenario, workload, violation, options)
    this.until = dependsOnEnd(scenario, violation) ? run.endedAt : undefined
    this.mayAddLosses =
      wantsLosses &&
      (this.limits.canDisturbMessages || this.limits.canOutlastTimers(start)) &&
      this.until === undefined &&
      this.control.silence.allowsLosses()
    if (this.mayAddLosses && this.control.silence.failsBySilence())
      this.limits = new SteeringLimits(scenario, true)
  }

  /** False if the current run has pins that steering is not allowed to repeat. */
  canSteer(): boolean {
    const disturbed = this.listDisturbable(this.current)
    return allTimings.some((timing) => this.steer(this.current, timing, disturbed) !== null)
  }

  /** Steers by a changed list, and adopts the result if it is smaller. */
  tryList(change: Partial<StepList>, timings = allTimings): boolean {
    const list = { ...this.current, ...change }
    const rejectedLists = getOrCreate(this.rejected, this.current, () => new Map())
    const rejected = getOrCreate(rejectedLists, this.identifyList(list), () => new Map())
    // A hurried run differs only in the steps that it does not wait for.
    const canHurry = listActiveSteps(list.steps).length < list.steps.length
    const { work } = this
    return timings.some((wanted) => {
      const timing = wanted === 'hurried' && !canHurry ? 'earliest' : wanted
      const earlier = rejected.get(timing)
      if (earlier !== undefined) {
        // It is charged again, so that the saving shortens the search instead of extending it.
        work.cost += earlier.cost
        work.trials += earlier.trials
        return false
      }
      const { cost, trials } = work
      if (this.tryTiming(list, timing)) return true
      rejected.set(timing, { cost: work.cost - cost, trials: work.trials - trials })
      return false
    })
  }

  private tryTiming(list: StepList, timing: Timing): boolean {
    const steered = this.steer(list, timing, this.listDisturbable(list))
    if (steered === null || steered.tracker.taken.length > this.current.steps.length) return false
    const plan = steered.toPlan()
    return (
      this.isSmaller(steered.tracker.taken.length, plan) &&
      this.tryPlan(plan, ({ steps }) => this.isSmaller(steps.length, plan))
    )
  }

  tryPlan(plan: Plan, isBetter: (candidate: RecordedSteps) => boolean): boolean {
    const { limits, control, current } = this
    // The run of a larger variant names nodes that this one lacks.
    const isSameVariant = plan.parameters === current.plan.parameters
    const excessMax = isSameVariant ? limits.countExcessFaults(current.plan.faults) : 0
    if (limits.countExcessFaults(plan.faults) > excessMax) return false
    const scenario = {
      ...limits.scenario,
      events: Math.min(limits.scenario.events, this.eventsMax),
    }
    const candidate = this.attempt(() => recordSteps(scenario, plan))
    if (candidate === null || !isBetter(candidate) || !limits.allowsPins(candidate.run))
      return false
    if (breaksLinkRules(scenario, plan)) return false
    const violation = candidate.run.violations[0]!
    const after = { plan, at: violation.at }
    const before = isSameVariant ? { plan: current.plan, at: current.run.violations[0]!.at } : after
    if (!control.hasSameWording(violation) || !control.allows(before, after)) return false
    this.current = candidate
    return true
  }

  /**
   * Returns the steered run of a list, if it shows the failure.
   * @param disturbed The keys of the only messages that may be lost, late or duplicated.
   */
  private steer(
    list: StepList,
    timing: Timing,
    disturbed?: ReadonlySet<string>,
  ): SteeredRun | null {
    const { limits, until, eventsMax } = this
    const result = this.attempt(() => {
      const steered = new SteeredRun(limits, list, {
        timing,
        mayDisturb: ({ key }) => disturbed?.has(key) ?? true,
        until,
        eventsMax,
      })
      return { steered, run: steered.execute() }
    })
    return result?.steered ?? null
  }

  /** Returns a key for a list, which is short for the parts that it shares with the current run. */
  private identifyList({ plan, steps, losses }: StepList): string {
    const { current } = this
    return serialize([
      plan === current.plan || plan,
      losses === current.losses || losses,
      steps.map((step) => (step === current.steps[step.id - 1] ? step.id : step)),
    ])
  }

  private listDisturbable(list: StepList): ReadonlySet<string> | undefined {
    return this.mayAddLosses ? undefined : this.limits.listDisturbed(list)
  }

  private get eventsMax(): number {
    return 2 * this.current.run.events + 50
  }

  /** Returns the result of a trial if it shows the failure. An invalid candidate does not. */
  private attempt<Result extends { run: Run }>(execute: () => Result | null): Result | null {
    this.work.trials++
    this.work.cost += runOverheads.steered
    const result = attemptTrial(execute)
    this.work.cost += result?.run.events ?? 0
    const violation = result?.run.violations[0]
    const isSame =
      violation !== undefined &&
      result!.run.events < this.eventsMax &&
      violation.unknownNode === this.violation.unknownNode &&
      identifyFailure(violation) === identifyFailure(this.violation)
    return isSame ? result : null
  }

  /** Compares the steps, then the entries other than pins, and then the duration. */
  private isSmaller(stepCount: number, plan: Plan): boolean {
    const { current } = this
    const countEntries = ({ faults, conditions, operations }: Plan) =>
      sumBy([faults, conditions, ...Object.values(operations)], ({ length }) => length)
    const countNodes = (each: Plan) =>
      Object.keys(selectVariant(this.limits.scenario, each).nodes).length
    const difference =
      stepCount - current.steps.length ||
      countEntries(plan) - countEntries(current.plan) ||
      countNodes(plan) - countNodes(current.plan) ||
      (plan.until ?? Infinity) + ms(1) - current.run.endedAt
    return difference < 0
  }
}
