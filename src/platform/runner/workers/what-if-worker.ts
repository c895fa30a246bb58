import { type Divergence, differenceOf, excerptDivergence } from '../../../failures/diff.ts'
import { formatScript } from '../../../failures/plans/script.ts'
import { applyWhatIf, type WhatIf } from '../../../failures/plans/what-if.ts'
import { createFailureRecord } from '../../../failures/recording/create-failure-record.ts'
import { adaptFailure } from '../../../failures/replay/adapt-failure.ts'
import {
  extendFailure,
  restrictToFailure,
  restrictToPlanned,
} from '../../../failures/replay/replay.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { describeUnstorablePlan } from '../../../simulator/simulation/scenario/plan-json.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { createFailureSource } from '../../corpus/host.ts'
import { encodeToken } from '../../corpus/token.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { type RunSummary, toRunSummary } from '../threads/run-summary.ts'
import { defineScenarioWorker, type ThreadTask } from '../threads/worker-task.ts'
import type { RunReference } from './replay-worker.ts'

export interface WhatIfTask extends RunReference {
  /** What to remove from, or add to, the plan (the run's inputs). */
  readonly change: WhatIf
}

/** The result of running a modified plan. */
export interface WhatIfResult {
  /**
   * The properties that the original run violated. For a saved failure, only its own property is
   * checked.
   */
  readonly previousViolations: readonly string[]
  readonly run: RunSummary
  /** The modified run's faults and operations, one per line. */
  readonly script: readonly string[]
  /** Number of planned faults that were scheduled before the run ended. */
  readonly dueFaults: number
  /**
   * The first divergence from the original run: its description and the transcript
   * lines around it. `null` if the runs are identical.
   */
  readonly difference: { readonly message: string; readonly divergence: Divergence } | null
  /** The replay token of the modified plan, if it fails. */
  readonly token: string | null
}

/** Runs the original and the modified plan, and compares them. */
export function compareChangedRun(scenario: Scenario, task: WhatIfTask & ThreadTask): WhatIfResult {
  const { file, seed, planned, change } = task
  const adapted = task.failure && adaptFailure(scenario, task.failure)
  const failure = adapted && extendFailure(scenario, adapted)
  const checkedScenario = failure
    ? restrictToFailure(scenario, failure)
    : restrictToPlanned(scenario, planned)
  const plan = failure?.plan ?? planned?.plan ?? planOf(scenario, seed!)
  const changed = applyWhatIf(scenario, plan, change)
  const originalRun = simulate(checkedScenario, { record: true, plan })
  // A change can violate any property, so the modified run checks them all.
  const modifiedRun = simulate(scenario, { record: true, plan: changed })
  for (const run of [originalRun, modifiedRun]) commandFilter.learnFromRun(scenario, run)
  const difference = differenceOf(originalRun.trace!, modifiedRun.trace!, [
    'in the old run',
    'in the new',
  ])
  const { violations, endedAt } = modifiedRun
  const property = violations[0]?.property
  const origin = createFailureSource(file.name)
  return {
    previousViolations: originalRun.violations.map((violation) => violation.property),
    run: toRunSummary(modifiedRun),
    script: formatScript(scenario, changed),
    dueFaults: changed.faults.filter(({ at }) => at <= endedAt).length,
    difference: difference && {
      message: difference.message,
      divergence: excerptDivergence(originalRun.trace!, modifiedRun.trace!, difference),
    },
    token:
      property === undefined || describeUnstorablePlan(changed) !== null
        ? null
        : encodeToken(createFailureRecord(scenario, changed, property, origin)),
  }
}

export default defineScenarioWorker(compareChangedRun)
