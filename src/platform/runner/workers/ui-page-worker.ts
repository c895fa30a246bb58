import { RegressionSearch } from '../../../failures/regression/regression-search.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { SavedFailure } from '../../corpus/corpus.ts'
import { checkSavedFailure } from '../../corpus/replay-saved.ts'
import { formatCommand } from '../../shell-command.ts'
import { formatScenarioArgument } from '../loader/scenario-files.ts'
import { runAndRenderReport } from '../reports/run-page.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

export interface UiPageTask extends ScenarioTask {
  /** A seed, or the name of a search's run. */
  readonly seed: string
  /** The run's inputs, if they are not the seed's. */
  readonly plan: Plan | undefined
  /** Whether `run` is undecided, so that a run without a violation has not passed. */
  readonly isUndecided: boolean
  /** A saved failure that still fails, to show instead. */
  readonly saved: SavedFailure | undefined
}

export interface UiPage {
  readonly html: string
  /** The seed of the run, or the path of its saved failure. */
  readonly run: string
  /** The first property that the run violates. */
  readonly violated: string | null
}

/** Renders the page that `lightcone ui` serves. */
export default defineScenarioWorker<UiPageTask, UiPage>(async (scenario, task) => {
  const { file, seed, saved } = task
  const { plan, violations } = findRun(scenario, task)
  const violated = violations[0]?.property ?? null
  const command = formatCommand(
    'replay',
    ...(saved ? [saved.path] : [formatScenarioArgument(file), '--seed', seed]),
  )
  const verdict = task.isUndecided && violated === null ? ('undecided' as const) : undefined
  const { html } = await runAndRenderReport(
    scenario,
    {
      file,
      plan,
      property: saved ? violated : null,
      commands: [command],
      ...(verdict && { verdict }),
    },
    { isServed: true },
  )
  return { html, run: saved?.path ?? seed, violated }
})

function findRun(scenario: Scenario, { seed, plan, saved }: UiPageTask & ThreadTask) {
  if (!saved) return simulate(scenario, { plan: plan ?? planOf(scenario, seed) })
  const search = new RegressionSearch(scenario)
  return checkSavedFailure(scenario, saved.failure, search).result.run
}
