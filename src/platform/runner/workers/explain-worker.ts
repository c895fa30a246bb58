import type { Explanation } from '../../../failures/explain/explain.ts'
import { formatFewFaults, measurePlan, type PlanSize } from '../../../failures/plans/plan-size.ts'
import { createFailureRecord } from '../../../failures/recording/create-failure-record.ts'
import { addSchedule } from '../../../failures/regression/record-schedule.ts'
import { RegressionSearch } from '../../../failures/regression/regression-search.ts'
import { type FailureRecord, isShrunkPlan } from '../../../failures/replay/failure-record.ts'
import { restrictToFailure, restrictToPlanned } from '../../../failures/replay/replay.ts'
import { createRunCache } from '../../../failures/shrink/run-cache.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { createFailureSource } from '../../corpus/host.ts'
import { findStorageProblem } from '../../corpus/read-back.ts'
import { checkSavedFailure, describeUndecidedReplay } from '../../corpus/replay-saved.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { type LocatedSteps, locateSteps, type MethodOptions } from '../debugger/step-methods.ts'
import { explainWithinBudget } from '../reports/budgeted-explanation.ts'
import { watchdogLayout } from '../threads/watchdog.ts'
import { defineScenarioWorker, type ThreadTask } from '../threads/worker-task.ts'
import type { RunReference } from './replay-worker.ts'

export interface ExplainTask extends RunReference, MethodOptions {
  /** The property to explain; `null` selects the first one violated. */
  readonly property: string | null
  /** Other seeds known to fail. If empty, the worker searches for some. */
  readonly also: readonly string[]
  /** Explain this failure even if another one seems smaller. */
  readonly alone: boolean
  /** Whether to post the failure, ready to be saved, before it is shrunk. */
  readonly postsUnshrunk?: boolean
  /** A limit in µs of real time, instead of the default amount of work. */
  readonly budget?: Micros | undefined
  /** The made-up runs to reject; see `explainWithoutEndlessRuns`. */
  readonly endlessRuns?: readonly number[]
}

export interface ShrinkProgress {
  /** The size of the smallest failing plan (a run's inputs) so far. */
  readonly size: PlanSize
  /** The result of `formatFewFaults` for that plan. */
  readonly faultList: string
  /** The number of candidate plans tried so far. */
  readonly trials: number
  /** Whether shrinking is over, and the search for the necessary faults and events has begun. */
  readonly isAnalysing: boolean
}

export type ExplainMessage = ShrinkProgress | { readonly unshrunk: FailureRecord }

/** No property is violated; for a saved failure, not its own. */
interface NoViolation {
  readonly violation: null
  /** Why the saved failure is stale, if it is. */
  readonly staleReason: string | undefined
  /** The step at which the failure now ends, if that is known. */
  readonly holdsReason: string | undefined
  /** Why its replay is undecided, if it is. */
  readonly undecidedReason: string | undefined
}

export type ExplainResult = (Explanation & Pick<LocatedSteps, 'stop'>) | NoViolation

/** Shrinks and explains a failure. */
function explainRun(scenario: Scenario, task: ExplainTask & ThreadTask): ExplainResult {
  const { file, seed, planned, also, alone, budget, vitals, port } = task
  const found =
    task.failure && checkSavedFailure(scenario, task.failure, new RegressionSearch(scenario), {})
  const plan = found?.result.run.plan ?? planned?.plan ?? planOf(scenario, seed!)
  const failure = found && { ...task.failure!, plan, property: found.property }
  const checkedScenario = failure
    ? restrictToFailure(scenario, failure)
    : restrictToPlanned(scenario, planned)
  const violated = simulate(checkedScenario, { plan }).violations.map(({ property }) => property)
  const property = task.property ?? violated[0]
  if (property === undefined)
    return {
      violation: null,
      staleReason: found?.stale,
      holdsReason: found?.note ?? undefined,
      undecidedReason:
        found?.result.outcome === 'undecided'
          ? describeUndecidedReplay(found.result.run)
          : undefined,
    }
  if (!violated.includes(property))
    throw new UsageError(
      `Expected --property to be one that ${failure || planned ? 'the failure' : formatRunName(seed!)} of ${file.name} violates (${violated.join(', ') || 'none'}), got '${property}'.`,
    )
  const cache = createRunCache(scenario, property)
  if (task.postsUnshrunk) {
    const source = createFailureSource(file.name)
    const record = createFailureRecord(scenario, plan, property, source, cache)
    if (findStorageProblem(scenario, record) === null)
      port.postMessage({
        unshrunk: addSchedule(scenario, record, cache),
      } satisfies ExplainMessage)
  }
  let lastReportTime = Date.now()
  let latest: ShrinkProgress = {
    size: measurePlan(scenario, plan, 0),
    faultList: '',
    trials: 0,
    isAnalysing: false,
  }
  const report = (progress: ShrinkProgress) => {
    if (Date.now() - lastReportTime < 100) return
    lastReportTime = Date.now()
    port.postMessage(progress)
  }
  const fails = (other: Plan) =>
    simulate(checkedScenario, { plan: other }).violations.some(
      (violation) => violation.property === property,
    )
  // A plan with its own `network` is already shrunk, so the user wants exactly this failure.
  const isAlone = alone || plan.network !== undefined
  const explanation = explainWithinBudget(scenario, plan, property, {
    isShrunk: budget === undefined && task.failure !== null && isShrunkPlan(task.failure, plan),
    budget,
    endlessRuns: task.endlessRuns,
    cache,
    others: isAlone ? undefined : also.map((other) => planOf(scenario, other)).filter(fails),
    isInterrupted: () => Atomics.load(vitals, watchdogLayout.stopOffset) === 1,
    onStep: (isAnalysing) => isAnalysing && report({ ...latest, isAnalysing }),
    progress: (size, trials, smaller) => {
      const faultList = commandFilter.hide(formatFewFaults(smaller))
      latest = { size, faultList, trials, isAnalysing: false }
      report(latest)
    },
  })
  const { overview } = explanation
  const { steps, stop } = locateSteps(
    restrictToProperty(scenario, property),
    explanation.plan,
    overview.steps,
    task,
  )
  return { ...explanation, overview: { ...overview, steps }, ...(stop && { stop }) }
}

export default defineScenarioWorker(explainRun)
