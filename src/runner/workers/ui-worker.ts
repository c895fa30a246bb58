import { formatCommand } from '../../corpus/shell-command.ts'
import { planOf } from '../../simulator/simulation/scenario/plan.ts'
import { formatScenarioArgument } from '../loader/scenario-files.ts'
import { loadFreshScenario, loadScenario } from '../loader/scenario-loader.ts'
import { runAndRenderReport } from '../reports/run-page.ts'
import { type SeedRequest, summarizeSeeds } from '../reports/seed-summary.ts'
import { defineWorker, type ScenarioTask } from '../threads/worker-task.ts'

export type UiTask = ScenarioTask & SeedRequest

export interface UiResult {
  readonly html: string
  readonly seed: number
  /** One-line result for the terminal. */
  readonly summary: string
  /** True if the scenario left no module state behind, so the thread can load its next version. */
  readonly isThreadReusable: boolean
}

/** Runs seeds until one fails, and renders its report. */
export default defineWorker<UiTask, UiResult>(async (task) => {
  const { file, seeds, shownSeed, vitals } = task
  const freshScenario = await loadFreshScenario(file)
  const scenario = freshScenario ?? (await loadScenario(file))
  const { failing, summary } = summarizeSeeds(scenario, task, vitals)
  const seed = failing ? Number(failing.plan.seed) : (shownSeed ?? seeds.first)
  const commands = [formatCommand('replay', formatScenarioArgument(file), '--seed', `${seed}`)]
  const { html } = await runAndRenderReport(
    scenario,
    {
      file,
      plan: failing?.plan ?? planOf(scenario, seed),
      property: null,
      commands,
    },
    { vitals, isServed: true },
  )
  return { html, seed, summary, isThreadReusable: freshScenario !== null }
})
