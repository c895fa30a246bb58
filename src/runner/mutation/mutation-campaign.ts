import { setMaxListeners } from 'node:events'
import type { SeedRange } from '../campaign/generations.ts'
import { createThreadPool } from '../threads/thread-pool.ts'
import { startWatchdog, watchdogLayout } from '../threads/watchdog.ts'
import type { BaselineTask, CodeTask, MutantTask } from '../workers/mutate-worker.ts'
import type { InstrumentedCode } from './instrumented-bundle.ts'
import type { Baseline, BaselineRun, MutantResult } from './trial.ts'

// A mutant can flood a run with events while virtual time still advances. The watchdog sees
// progress, so only a limit on the number of events ends such a run soon.

/** Generous, so that a mutant that only retries more often is not counted as killed. */
const baselineMultiple = 100
const eventLimitMin = 100_000

interface MutationOptions {
  readonly jobs: number
  readonly seeds: SeedRange
  /** Whether the seeds are followed by guided runs, in which a search picks the faults. */
  readonly addsGuidedRuns: boolean
  /** Watchdog timeout for one handler, in wall-clock ms. */
  readonly stall: number
  readonly signal: AbortSignal
}

/** Creates a thread pool that runs the mutants and the baselines (the unmutated scenarios). */
export function createMutationCampaign(
  { code, instrumenter, mutatesClients }: InstrumentedCode,
  { jobs, seeds, addsGuidedRuns, stall, signal }: MutationOptions,
) {
  // Every queued scenario adds an abort listener.
  setMaxListeners(0, signal)
  const pool = createThreadPool('mutate-worker', jobs)

  /** Runs a scenario without mutations. */
  async function runBaseline(scenarioIndex: number): Promise<Baseline> {
    const task = { scenario: scenarioIndex, seeds, addsGuidedRuns }
    const baseline = await run<Omit<BaselineTask, keyof CodeTask>, Baseline>(task)
    if (!('abortReason' in baseline)) return baseline
    const { abortReason, runsStarted } = baseline
    const number = seeds.first + runsStarted - 1
    return {
      runs: [],
      failure:
        abortReason === null
          ? null
          : { scenario: scenarioIndex, type: 'seed', number, reason: abortReason },
    }
  }

  /** Runs the mutants concurrently and reports each result as it arrives. */
  async function runMutants(
    mutantIds: readonly number[],
    baselineRuns: readonly BaselineRun[],
    onResult: (mutant: number, result: MutantResult) => void,
  ): Promise<void> {
    const eventLimits = new Map<number, number>()
    for (const { scenario, events } of baselineRuns) {
      const limit = eventLimits.get(scenario) ?? eventLimitMin
      eventLimits.set(scenario, Math.max(limit, baselineMultiple * events))
    }
    const remaining = mutantIds.values()
    const work = async () => {
      for (const mutant of remaining) {
        if (signal.aborted) return
        const result = await runMutant(mutant, baselineRuns, eventLimits)
        if (result !== null) onResult(mutant, result)
      }
    }
    await Promise.all(Array.from({ length: jobs }, work))
  }

  async function end(): Promise<void> {
    await (await pool).destroy()
  }

  async function runMutant(
    mutant: number,
    baselineRuns: readonly BaselineRun[],
    eventLimits: MutantTask['eventLimits'],
  ): Promise<MutantResult | null> {
    // `reached[mutant]` is 1 if the run executed the mutant's code.
    const notCovering = baselineRuns.filter(({ reached }) => reached[mutant] === 0)
    const covering = baselineRuns.filter(({ reached }) => reached[mutant] === 1)
    if (covering.length === 0) return { type: 'never ran' }
    // An expected violation or `sometimes` property that only the covering runs reach must still be
    // reached with the mutant enabled.
    const reachedElsewhere = new Set(
      notCovering.flatMap(({ scenario, reachedProperties }) =>
        reachedProperties.map((name) => `${scenario} ${name}`),
      ),
    )
    const expectedProperties = covering.flatMap(({ scenario, type, number, reachedProperties }) =>
      reachedProperties
        .filter((name) => !reachedElsewhere.has(`${scenario} ${name}`))
        .map((name) => ({ scenario, type, number, name })),
    )
    const trials = covering.map(({ scenario, type, number, hash }) => ({
      scenario,
      type,
      number,
      hash,
    }))
    const result = await run<Omit<MutantTask, keyof CodeTask>, MutantResult>({
      mutant,
      trials,
      expectedProperties,
      eventLimits,
    })
    if (!('abortReason' in result)) return result
    if (result.abortReason === null) return null
    const { scenario, type, number } = trials[result.runsStarted - 1] ?? trials[0]!
    return { type: 'killed', failure: { scenario, type, number, reason: result.abortReason } }
  }

  async function run<Task, Result>(task: Task): Promise<Result | AbortedTask> {
    const watchdog = startWatchdog(stall, [], signal)
    const { vitals } = watchdog
    try {
      const mutants = instrumenter.mutants.length
      const fullTask = { ...task, code, mutants, mutatesClients, vitals }
      return await (await pool).run(fullTask, { signal: watchdog.signal })
    } catch (error) {
      const isOutOfMemory = (error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY'
      if (!isOutOfMemory && !watchdog.signal.aborted) throw error
      return {
        abortReason: isOutOfMemory ? 'it runs out of memory' : (watchdog.stall?.message ?? null),
        runsStarted: vitals[watchdogLayout.runsOffset]!,
      }
    } finally {
      watchdog.stop()
    }
  }

  return { runBaseline, runMutants, end }
}

/** A task whose thread had to be terminated. */
interface AbortedTask {
  /** `null` if the user pressed Ctrl-C. */
  readonly abortReason: string | null
  readonly runsStarted: number
}
