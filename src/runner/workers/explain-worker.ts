import { type Explanation, explain } from '../../explore/explain/explain.ts'
import type { FailureRecord } from '../../explore/replay/failure-record.ts'
import { restrictToFailure } from '../../explore/replay/replay.ts'
import { findOtherFailures } from '../../explore/shrink/other-failures.ts'
import { measurePlan, type PlanSize } from '../../explore/shrink/plan-size.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { SourceLocator } from '../loader/function-locations.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { readSourceLine } from '../loader/source-locations.ts'
import { defineWorker, type ThreadTask } from '../threads/thread-task.ts'
import { watchdogLayout } from '../threads/watchdog.ts'

export interface ExplainTask {
  readonly file: ScenarioFile
  readonly seed: string | null
  /** A saved failure to explain instead of a seed. */
  readonly failure: FailureRecord | null
  /** The property to explain; `null` selects the first one violated. */
  readonly property: string | null
  /** Other seeds known to fail. If empty, the worker searches for some. */
  readonly also: readonly string[]
  /** Explain this failure even if another one shrinks further. */
  readonly alone: boolean
  /** The time limit for shrinking and analysis together, in ms. */
  readonly budget: number
  /**
   * Count only the time in which the process runs, so that a busy machine gives the same result as
   * an idle one. By default, the budget is wall-clock time.
   */
  readonly isCpuBudget?: boolean
}

export interface ShrinkProgress {
  /** The size of the smallest failing plan (a run's inputs) so far. */
  readonly size: PlanSize
  /** The number of candidate plans tried so far. */
  readonly trials: number
  /** Whether shrinking is over, and the search for the necessary faults and events has begun. */
  readonly isAnalysing: boolean
}

/** The fractions of the budget at which shrinking and analysis end. The rest is for a last run. */
const shrinkingShare = 0.5
const analysisShare = 0.75

/**
 * Shrinks and explains a failure. Returns `null` if no property (for a saved failure, its property)
 * is violated.
 */
export default defineWorker(async (task: ExplainTask & ThreadTask): Promise<Explanation | null> => {
  const { file, seed, failure, also, alone, budget, watchdogBuffer, port } = task
  const startTime = Date.now()
  const getTimeSpent = startStopwatch(task.isCpuBudget === true)
  const scenario = await loadScenario(file)
  const progressCounters = new Int32Array(watchdogBuffer)
  const checkedScenario = failure ? restrictToFailure(scenario, failure) : scenario
  const plan = failure?.plan ?? planOf(scenario, seed!)
  // The `vitals` option receives the watchdog's progress counters.
  const violated = simulate(checkedScenario, { plan, vitals: progressCounters }).violations.map(
    ({ property }) => property,
  )
  const property = task.property ?? violated[0]
  if (property === undefined) return null
  if (!violated.includes(property))
    throw new UsageError(
      `Expected --property to be one that ${failure ? 'the failure' : `seed ${seed}`} of ${file.name} violates (${violated.join(', ') || 'none'}), got '${property}'.`,
    )
  let lastReportTime = startTime
  let latest: ShrinkProgress = {
    size: measurePlan(scenario, plan, 0),
    trials: 0,
    isAnalysing: false,
  }
  const report = (progress: ShrinkProgress) => {
    if (Date.now() - lastReportTime < 100) return
    lastReportTime = Date.now()
    port.postMessage(progress)
  }
  const locator = new SourceLocator()
  const stop = () =>
    getTimeSpent() > budget * shrinkingShare ||
    Atomics.load(progressCounters, watchdogLayout.stopOffset) === 1
  const fails = (other: Plan) =>
    simulate(checkedScenario, { plan: other, vitals: progressCounters }).violations.some(
      (violation) => violation.property === property,
    )
  const findOtherFailingPlans = () =>
    also.length === 0
      ? findOtherFailures(scenario, plan, property, { stop, vitals: progressCounters })
      : also.map((other) => planOf(scenario, other)).filter(fails)
  return explain(scenario, plan, property, {
    sourceOf: (handler) => locator.locate(handler),
    readLine: readSourceLine,
    vitals: progressCounters,
    stop,
    stopAnalysis: () => {
      report({ ...latest, isAnalysing: true })
      return getTimeSpent() > budget * analysisShare
    },
    // `others` supplies failures that may shrink further. A plan with its own fixed `network` is
    // already shrunk, so the user wants exactly this failure.
    ...(!alone && !plan.network && { others: findOtherFailingPlans }),
    progress: (size, trials) => {
      latest = { size, trials, isAnalysing: false }
      report(latest)
    },
  })
})

/** Returns a function that gives the ms spent since this call. */
function startStopwatch(countsCpuTime: boolean): () => number {
  const [startTime, startUsage] = [Date.now(), process.cpuUsage()]
  return () => {
    const elapsed = Date.now() - startTime
    if (!countsCpuTime) return elapsed
    const { user, system } = process.cpuUsage(startUsage)
    // With the compiler's and the garbage collector's threads, CPU time can exceed elapsed time.
    return Math.min(elapsed, (user + system) / 1000)
  }
}
