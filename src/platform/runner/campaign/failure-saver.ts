// The command line saves a failure in two stages, whose runs are in a worker, under the watchdog.
// The plain record needs only the failure's own run, and is saved at once. The steps need runs that
// we make up, which take time and may not end. They are added once the failure has been reported.

import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type SavedFailure, saveFailure, updateFailure } from '../../corpus/corpus.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { runInWorker, runOnFirstThread } from '../threads/thread-task.ts'
import type { SaveRequest, SaveTask } from '../workers/save-worker.ts'

export class FailureSaver {
  private readonly stall: number
  private readonly withoutSteps: (SavedFailure & LoadedScenario)[] = []

  /** @param stall The watchdog timeout in ms. */
  constructor(stall: number) {
    this.stall = stall
  }

  /**
   * Returns the plain record of a failure.
   * @param needsNewThread Whether the first thread is busy, or has state that may cause the failure.
   * @throws UsageError if a file or token would not repeat the failure.
   */
  prepare(
    { file, scenario }: LoadedScenario,
    request: SaveRequest,
    needsNewThread = false,
    kill?: AbortSignal,
  ): Promise<FailureRecord> {
    const run = needsNewThread ? runInWorker : runOnFirstThread
    const options = { stall: this.stall, nodes: Object.keys(scenario.nodes), ...(kill && { kill }) }
    return run<SaveTask, never, FailureRecord>('save-worker', { file, ...request }, options)
  }

  /**
   * Saves a plain record, and notes it for `addSteps`.
   * @param destination The corpus, or a function that writes the file.
   * @throws UsageError if it cannot be written.
   */
  save(
    { file, scenario }: LoadedScenario,
    failure: FailureRecord,
    destination: string | ((failure: FailureRecord) => ReturnType<typeof saveFailure>),
  ): ReturnType<typeof saveFailure> {
    const saved =
      typeof destination === 'string' ? saveFailure(destination, failure) : destination(failure)
    if (saved.isNew) this.withoutSteps.push({ file, scenario, failure, path: saved.path })
    return saved
  }

  /** Adds the steps to the new files. A file stays plain if a run stalls, or `kill` aborts. */
  async addSteps(kill: AbortSignal): Promise<void> {
    for (const entry of this.withoutSteps.splice(0))
      try {
        if (kill.aborted) return
        const complete = await this.prepare(entry, { plain: entry.failure }, false, kill)
        if (complete.steps) updateFailure(entry, complete)
      } catch (error) {
        if (!(error instanceof UsageError) && !kill.aborted) throw error
      }
  }
}
