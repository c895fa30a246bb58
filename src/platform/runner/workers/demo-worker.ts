// All steps of `lightcone demo` share one thread. Threads cannot share compiled code, so each
// further one would load, compile and optimize the engine and the protocol again.

import type { Explanation } from '../../../failures/explain/explain.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { assert } from '../../../simulator/kernel/errors.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { explainWithinBudget } from '../reports/budgeted-explanation.ts'
import { formatShrunkCommand } from '../reports/run-page.ts'
import { defineScenarioWorker, type ScenarioTask } from '../threads/worker-task.ts'
import { type ReportResult, writeReportFile } from './report-worker.ts'

export interface DemoTask extends ScenarioTask {
  readonly seeds: number
  /** The path of the HTML report. */
  readonly target: string
}

export type DemoProgress =
  | {
      readonly type: 'searched'
      /** The first seed that fails. */
      readonly seed: number
      readonly failing: number
      readonly events: number
      readonly seconds: number
    }
  | { readonly type: 'shrinking'; readonly trials: number }
  | { readonly type: 'explained'; readonly explanation: Explanation }

/** Runs seeds, explains the first that fails, and writes its report. */
export default defineScenarioWorker<DemoTask, ReportResult>((scenario, task) => {
  const { file, seeds, port } = task
  const post = (progress: DemoProgress) => port.postMessage(progress)
  const startedAt = Date.now()
  const runs = Array.from({ length: seeds }, (_, index) => simulate(scenario, { seed: index + 1 }))
  const failures = runs.filter(({ verdict }) => verdict === 'violated')
  const [first] = failures
  assert(first !== undefined, `no seed of ${file.name} fails`)
  const seed = runs.indexOf(first) + 1
  const events = sumBy(runs, (run) => run.events)
  const seconds = (Date.now() - startedAt) / 1_000
  post({ type: 'searched', seed, failing: failures.length, events, seconds })

  const { property } = first.violations[0]!
  const explanation = explainWithinBudget(scenario, first.plan, property, {
    progress: (_, trials) => post({ type: 'shrinking', trials }),
  })
  post({ type: 'explained', explanation })

  const commands = [formatShrunkCommand(scenario, file, explanation)]
  const { plan } = explanation
  return writeReportFile(scenario, { ...task, plan, property, explanation, commands })
})
