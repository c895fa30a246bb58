import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { createControlCheck } from './control-check.ts'
import { measurePlan, type PlanSize } from './plan-size.ts'
import { createScenarioLimits } from './scenario-limits.ts'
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

/**
 * Resumable shrinking of one plan. Interruptions do not change the result.
 * @throws UsageError when the plan does not violate the property.
 */
export function createShrinkSession(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ShrinkOptions,
) {
  /** Whether the plan is minimal. */
  let isDone = false
  const trialLog = new TrialLog()

  const { vitals } = options
  // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
  scenario = selectVariant(scenario, plan)
  const initialRun = new TrialRunner(scenario, property, vitals).run(plan, { recordSent: true })
  if (initialRun === null) throw createRecurrenceError(property)
  const { sent = [], violations } = initialRun
  const violation = violations.find((candidate) => candidate.property === property)!
  /** Identifies the failure that every candidate must reproduce. */
  const identity = identifyFailure(violation)

  const trials = new TrialRunner(scenario, violation, vitals)
  const limits = createScenarioLimits(scenario)
  // Constant message latencies to try instead of the random network.
  const fixedLatencies = limits.listFixedLatencies(sent)
  const network = limits.createNetwork(fixedLatencies[0]!)
  // Without its faults a run may be much busier, or may never settle.
  const eventLimit = 10 * initialRun.events + 10_000
  const control = createControlCheck(scenario, plan, violation, network, eventLimit, vitals)
  // Only the count is retained, since the messages may be large.
  const messageCount = sent.length
  const failing = { plan, at: violation.at }
  const measure = (each: Plan) => measurePlan(scenario, each, messageCount)
  const startAttempt = (shouldStop: () => boolean) =>
    createShrinker(
      scenario,
      limits,
      failing,
      fixedLatencies,
      trials,
      control,
      trialLog,
      shouldStop,
      (better) => options.progress?.(measure(better), trials.count),
    )
  let shrinker = startAttempt(() => true)

  /**
   * Continues until the plan is minimal, `stop` returns true, or the total cost reaches `budget`
   * events.
   */
  function resume(budget = Infinity): void {
    const { stop = () => false } = options
    if (isDone || trials.cost + control.getCost() >= budget) return
    trialLog.rewind()
    shrinker = startAttempt(() => trials.cost + control.getCost() >= budget || stop())
    shrinker.shrink()
    isDone = !shrinker.isStopped && !stop()
  }

  function getResult(): Shrunk {
    shrinker.dropRedundantEndTime()
    const shrunk = shrinker.plan
    return {
      property: trials.property,
      from: plan,
      plan: shrunk,
      run: trials.record(shrunk),
      before: measure(plan),
      after: measure(shrunk),
      trials: trials.count,
      minimal: isDone,
    }
  }

  return {
    get isDone() {
      return isDone
    },
    identity,
    get trialCount(): number {
      return trials.count
    },
    /** Number of faults, operations, and fixed message and timer delays in the current plan. */
    get scriptLength(): number {
      const { faults, operations, pins } = measure(shrinker.plan)
      return faults + operations + pins + (shrinker.plan.timers?.length ?? 0)
    },
    resume,
    getResult,
  }
}

export type ShrinkSession = ReturnType<typeof createShrinkSession>
