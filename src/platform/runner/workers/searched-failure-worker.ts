import { createFailureRecord } from '../../../failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { findSearchedFailure } from '../../../search/campaign/searched-failure.ts'
import { version } from '../../version.ts'
import { defineScenarioWorker, type ScenarioTask } from '../threads/worker-task.ts'

export interface SearchedFailureTask extends ScenarioTask {
  /** The label of a guided run or of systematic runs. */
  readonly seed: string
}

/** Repeats a search, and returns its failure; `null` if it has none. */
export default defineScenarioWorker<SearchedFailureTask, FailureRecord | null>(
  (scenario, { file, seed }) => {
    const run = findSearchedFailure(scenario, seed)
    const source = { engine: version, scenario: file.name }
    return run && createFailureRecord(scenario, run.plan, run.violations[0]!.property, source)
  },
)
