import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { createControlCheck } from './control-check.ts'
import { measurePlan, type PlanSize } from './plan-size.ts'
import { ScenarioLimits } from './scenario-limits.ts'
import { createShrinker } from './shrinker.ts'
import { createRecurrenceError, TrialLog, TrialRunner } from './trial-runner.ts'

/**
 * The result of shrinking: a failing plan (the inputs of a run) with everything unnecessary
 * removed.
 */
export interface Shrunk {
  readonly property: string
  /** The starting plan: the given one, or one from `others` that shrank further. */
  readonly from: Plan
  readonly plan: Plan
  /** The run of the plan, recorded. */
  readonly run: Run
  readonly before: PlanSize
  readonly after: PlanSize
  /** How many plans were tried. */
  readonly trials: number
  /**
   * Whether every remaining fault, operation, node and pin (fixed message delay) is necessary;
   * false if shrinking stopped early.
   */
  readonly minimal: boolean
}

/** Options for {@link shrink}. */
export interface ShrinkOptions {
  /** Called before each trial. Returning true ends shrinking with the best plan so far. */
  readonly stop?: () => boolean
  /** Progress counters shared with a watchdog thread (see `SimulationOptions`). */
  readonly vitals?: Int32Array
  /** Called whenever a simpler failing plan is accepted. */
  readonly progress?: (size: PlanSize, trials: number) => void
  /**
   * Supplies more plans that violate the property, such as those of other seeds. Called only if the
   * first plan does not shrink to a few lines; the plan that shrinks furthest wins. Plans that
   * throw a different error are ignored. Receives the `stop` callback.
   */
  readonly others?: (stop: () => boolean) => readonly Plan[]
}

/** Resumable shrinking of one plan. Interruptions do not change the result. */
export class ShrinkSession {
  /** Whether the plan is minimal. */
  isDone = false
  /** Identifies the failure that every candidate must reproduce. */
  readonly identity: string
  private readonly original: Plan
  private readonly options: ShrinkOptions
  private readonly trials: TrialRunner
  private readonly control
  private readonly trialLog = new TrialLog()
  private readonly measure: (plan: Plan) => PlanSize
  private readonly startAttempt
  private shrinker

  /** @throws UsageError when the plan does not violate the property. */
  constructor(scenario: Scenario, plan: Plan, property: string, options: ShrinkOptions) {
    const { vitals } = options
    // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
    scenario = selectVariant(scenario, plan)
    const initialRun = new TrialRunner(scenario, property, vitals).run(plan, { recordSent: true })
    if (initialRun === null) throw createRecurrenceError(property)
    const { sent = [], violations } = initialRun
    const violation = violations.find((candidate) => candidate.property === property)!
    this.identity = identifyFailure(violation)
    this.original = plan
    this.options = options
    this.trials = new TrialRunner(scenario, violation, vitals)
    const limits = new ScenarioLimits(scenario)
    // Constant message latencies to try instead of the random network.
    const fixedLatencies = limits.listFixedLatencies(sent)
    const network = limits.createNetwork(fixedLatencies[0]!)
    // Without its faults a run may be much busier, or may never settle.
    const eventLimit = 10 * initialRun.events + 10_000
    this.control = createControlCheck(scenario, plan, violation, network, eventLimit, vitals)
    // Only the count is retained, since the messages may be large.
    const messageCount = sent.length
    const failing = { plan, at: violation.at }
    this.measure = (each) => measurePlan(scenario, each, messageCount)
    this.startAttempt = (shouldStop: () => boolean) =>
      createShrinker(
        scenario,
        limits,
        failing,
        fixedLatencies,
        this.trials,
        this.control,
        this.trialLog,
        shouldStop,
        (better) => options.progress?.(this.measure(better), this.trials.count),
      )
    this.shrinker = this.startAttempt(() => true)
  }

  get trialCount(): number {
    return this.trials.count
  }

  /** Number of faults, operations, and fixed message and timer delays in the current plan. */
  get scriptLength(): number {
    const { faults, operations, pins } = this.measure(this.shrinker.plan)
    return faults + operations + pins + (this.shrinker.plan.timers?.length ?? 0)
  }

  /**
   * Continues until the plan is minimal, `stop` returns true, or the total cost reaches `budget`
   * events.
   */
  resume(budget = Infinity): void {
    const { trials, control, trialLog, options } = this
    const { stop = () => false } = options
    if (this.isDone || trials.cost + control.getCost() >= budget) return
    trialLog.rewind()
    this.shrinker = this.startAttempt(() => trials.cost + control.getCost() >= budget || stop())
    this.shrinker.shrink()
    this.isDone = !this.shrinker.isStopped && !stop()
  }

  getResult(): Shrunk {
    const { original, trials, shrinker, isDone } = this
    shrinker.dropRedundantEndTime()
    const { plan } = shrinker
    return {
      property: trials.property,
      from: original,
      plan,
      run: trials.record(plan),
      before: this.measure(original),
      after: this.measure(plan),
      trials: trials.count,
      minimal: isDone,
    }
  }
}
