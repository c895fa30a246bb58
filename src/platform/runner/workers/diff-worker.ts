import {
  type Difference,
  type Divergence,
  differenceOf,
  excerptDivergence,
  scriptDifference,
} from '../../../failures/diff.ts'
import { adaptFailure } from '../../../failures/replay/adapt-failure.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { restrictToFailure } from '../../../failures/replay/replay.ts'
import { serialize } from '../../../simulator/data/serialize.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { RunSummary } from '../threads/run-summary.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

/** A run to compare, identified by a seed or a saved failure. */
export type ComparedRun = { readonly seed: string } | { readonly failure: FailureRecord }

export interface DiffTask extends ScenarioTask {
  readonly a: ComparedRun
  readonly b: ComparedRun
  /** Number of transcript lines to show before and after the divergence. */
  readonly context: number
  readonly needsJson: boolean
}

/** How two runs of a scenario differ. */
export interface DiffResult {
  readonly a: Omit<RunSummary, 'stats'>
  readonly b: Omit<RunSummary, 'stats'>
  /** The inputs (faults and operations, one per line) that only one of the runs has. */
  readonly onlyA: readonly string[]
  readonly onlyB: readonly string[]
  /**
   * The first divergence, with the transcript lines around it; `null` if the runs are
   * identical.
   */
  readonly difference: (Pick<Difference, 'message'> & { readonly divergence: Divergence }) | null
  /** The line of `--json`. It has the differing events, whose data may not survive a copy. */
  readonly json: string | null
}

/** Records both runs and finds their first divergence. */
function compareRuns(scenario: Scenario, task: DiffTask & ThreadTask): DiffResult {
  const { context } = task
  const adapt = (run: DiffTask['a']) =>
    'failure' in run ? { ...run, failure: adaptFailure(scenario, run.failure) } : run
  const [a, b] = [adapt(task.a), adapt(task.b)]
  // A violation ends a run, so both must check the same properties: the saved failure's, if there
  // is one.
  const saved = 'failure' in a ? a.failure : 'failure' in b ? b.failure : null
  // A variant is the scenario rebuilt with particular values of its parameters.
  const checkedScenario = saved
    ? { ...restrictToFailure(scenario, saved), until: selectVariant(scenario, saved.plan).until }
    : scenario
  const [left, right] = [a, b].map((run) => {
    const plan = 'failure' in run ? run.failure.plan : planOf(scenario, run.seed)
    return simulate(checkedScenario, { plan, record: true })
  }) as [Run, Run]
  const difference = differenceOf(left.trace!, right.trace!)
  const result = {
    a: summarizeRun(left),
    b: summarizeRun(right),
    ...scriptDifference(scenario, left.plan, right.plan),
    difference: difference && {
      ...difference,
      divergence: excerptDivergence(left.trace!, right.trace!, difference, context),
    },
  }
  return {
    ...result,
    difference: result.difference && {
      message: result.difference.message,
      divergence: result.difference.divergence,
    },
    json: task.needsJson ? serialize({ type: 'diff', scenario: task.file.name, ...result }) : null,
  }
}

export default defineScenarioWorker(compareRuns)

function summarizeRun({ verdict, violations, events, endedAt, hash }: Run): DiffResult['a'] {
  return { verdict, violations, events, endedAt, hash }
}
