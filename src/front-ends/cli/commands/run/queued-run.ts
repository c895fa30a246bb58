import { setMaxListeners } from 'node:events'
import { createFailureRecord } from '../../../../failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../../../failures/replay/failure-record.ts'
import { createFailureSource } from '../../../../platform/corpus/host.ts'
import { findUnstorable } from '../../../../platform/corpus/read-back.ts'
import { createReplayArgument } from '../../../../platform/corpus/replay-argument.ts'
import { encodeToken } from '../../../../platform/corpus/token.ts'
import { isKnown } from '../../../../platform/runner/campaign/saved-failures.ts'
import { openQueueWorkers } from '../../../../platform/runner/distributed/queue-workers.ts'
import type { LoadedScenario } from '../../../../platform/runner/loader/scenario-loader.ts'
import { describeOrigin, formatEnding } from '../../../../platform/runner/reports/ending-text.ts'
import { formatCommand } from '../../../../platform/shell-command.ts'
import type { Failure } from '../../../../search/campaign/batch.ts'
import { formatRunName } from '../../../../search/runs/run-name.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../../simulator/kernel/time.ts'
import { planOf } from '../../../../simulator/simulation/scenario/plan.ts'
import type { ExitCode } from '../../exit-codes.ts'
import { parseDurationMs, type RunMode, type RunRequest } from './run-options.ts'

/**
 * `run --queue`: runs the seeds on a queue's workers, which also shrink the first failure of each
 * property.
 */
export async function runOnQueue(
  url: string,
  request: RunRequest,
  mode: RunMode,
): Promise<ExitCode> {
  const { scenarios, options, session, settings } = request
  const { signal, stall, saver } = session
  const budget = options.budget === undefined ? null : parseTime(options.budget)
  const files = scenarios.map(({ file }) => file)
  const workers = await openQueueWorkers({
    url,
    files,
    wait: parseDurationMs(options.wait, '--wait'),
    session,
  })
  setMaxListeners(0, signal)
  /** Returns the argument of `replay`. */
  const keep = async (loaded: LoadedScenario, shrunk: FailureRecord) => {
    const record = await saver.prepare(loaded, { shrunk })
    return options.corpus === false
      ? createReplayArgument(encodeToken(record))
      : saver.save(loaded, record, options.corpus).path
  }
  const shrink = async ({ seed, plan, property }: Failure, loaded: LoadedScenario) => {
    const { file, scenario } = loaded
    const title = `${file.name}, ${formatRunName(seed)}`
    try {
      // A failure has its own plan (the run's inputs) only if no seed reproduces it.
      const original = createFailureRecord(
        scenario,
        plan ?? planOf(scenario, seed),
        property,
        createFailureSource(file.name),
      )
      const problem = findUnstorable(planOf(scenario, seed))
      if (problem !== null) throw new UsageError(problem)
      const shrinkRequest = {
        failure: original,
        budget,
        stall,
        nodes: Object.keys(scenario.nodes),
      }
      const { failure, text } = await workers.shrink(file, shrinkRequest, signal)
      if (failure === null) return session.warn(`${title} is not shrunk: ${text}`)
      session.warn(`\n${title}, shrunk by a worker:\n${text}\n`)
      await keep(loaded, failure).then(
        (target) =>
          session.warn(
            `${formatEnding({ found: describeOrigin(seed).text, replay: formatCommand('replay', target) })}\n`,
          ),
        (error: Error) => session.warn(`${title} is not saved: ${error.message}`),
      )
    } catch (error) {
      if (!signal.aborted) session.warn(`${title} is not shrunk: ${(error as Error).message}`)
    }
  }
  const shrinking = new Set<Promise<unknown>>()
  const onFailure = (failure: Failure, loaded: LoadedScenario) => {
    // A failure is known if a saved failure already reproduces it.
    if (budget === 0 || isKnown(session.replayed, loaded.file.name, failure)) return
    const pending: Promise<unknown> = shrink(failure, loaded).then(() => shrinking.delete(pending))
    shrinking.add(pending)
  }
  try {
    const exitCode = await mode({ ...request, settings: { ...settings, onFailure } }, workers)
    if (shrinking.size > 0) session.warn('Workers are still shrinking (Ctrl-C to stop).')
    await Promise.all(shrinking)
    await saver.addSteps(signal)
    return exitCode
  } finally {
    await workers.end()
  }
}
