import type { SavedFailure } from '../../corpus/corpus.ts'
import { replaySaved, type SavedOutcome } from '../../corpus/replay-saved.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { scenarioWork, type ThreadTask } from '../threads/thread-task.ts'

export interface CorpusTask {
  readonly file: ScenarioFile
  readonly saved: readonly SavedFailure[]
}

/** Runs the saved failures of a scenario again; posts each outcome, lest a later one hang. */
export default scenarioWork((scenario, task: CorpusTask & ThreadTask): readonly SavedOutcome[] => {
  const { saved, pulse, port } = task
  return saved.map((one) => {
    const outcome = replaySaved(scenario, one, { vitals: new Int32Array(pulse) })
    port.postMessage(outcome)
    return outcome
  })
})
