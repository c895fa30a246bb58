import { setMaxListeners } from 'node:events'
import { commandText } from '../../../corpus/command-text.ts'
import { saveFailure } from '../../../corpus/corpus.ts'
import { version } from '../../../corpus/version.ts'
import type { Failure } from '../../../explore/batch.ts'
import { failureOf } from '../../../explore/replay/failure-of.ts'
import { tokenOf } from '../../../explore/replay/token.ts'
import { parseTime } from '../../../kernel/time.ts'
import { isKnown } from '../../../runner/campaign/saved-failures.ts'
import { runName } from '../../../runner/distributed/failure-line.ts'
import { QueueWorkers } from '../../../runner/distributed/queue-workers.ts'
import type { LoadedScenario } from '../../../runner/loader/scenario-loader.ts'
import { planOf } from '../../../simulation/plan.ts'
import type { ExitCode } from '../../exit-codes.ts'
import type { RunMode, RunRequest } from './run-mode.ts'
import { parseSpan } from './run-options.ts'

/** `run --queue`: the same run with the workers of a queue, which also shrink the first failure of each property. */
export async function runOnQueue(url: string, request: RunRequest, mode: RunMode): Promise<ExitCode> {
  const { scenarios, options, session, settings } = request
  const { signal, stall } = session
  const budget = parseTime(options.budget) / 1000
  const files = scenarios.map(({ file }) => file)
  const workers = await QueueWorkers.open({ url, files, wait: parseSpan(options.wait, '--wait'), session })
  session.hearTermination()
  setMaxListeners(0, signal)
  const shrink = async ({ seed, plan, property }: Failure, { file, scenario }: LoadedScenario) => {
    const title = `${file.name}, ${runName(seed)}`
    try {
      const long = failureOf(scenario, plan ?? planOf(scenario, seed), property, {
        engine: version,
        scenario: file.name,
      })
      const order = { failure: long, budget, stall, nodes: Object.keys(scenario.nodes) }
      const { failure, text } = await workers.shrink(file, order, signal)
      if (failure === null) return session.note(`${title} is not shrunk: ${text}`)
      const kept = options.corpus === false ? tokenOf(failure) : saveFailure(options.corpus, failure).path
      session.note(
        `\n${title}, shrunk by a worker:\n${text}\n\nTo see it again:\n  ${commandText('replay', kept)}\n`,
      )
    } catch (error) {
      if (!signal.aborted) session.note(`${title} is not shrunk: ${(error as Error).message}`)
    }
  }
  const shrinking = new Set<Promise<unknown>>()
  const onFailure = (failure: Failure, loaded: LoadedScenario) => {
    if (budget === 0 || isKnown(session.replayed, loaded.file.name, failure.property)) return
    const told: Promise<unknown> = shrink(failure, loaded).then(() => shrinking.delete(told))
    shrinking.add(told)
  }
  try {
    const code = await mode({ ...request, settings: { ...settings, onFailure } }, workers)
    if (shrinking.size > 0) session.note('Workers are still shrinking (Ctrl-C: enough).')
    await Promise.all(shrinking)
    return code
  } finally {
    await workers.end()
  }
}
