import { setMaxListeners } from 'node:events'
import type { Tinypool } from 'tinypool'
import type { SeedRange } from '../campaign/generations.ts'
import { createThreadPool } from '../threads/thread-pool.ts'
import { startWatchdog, watchdogLayout } from '../threads/watchdog.ts'
import type { BaselineTask, CodeTask, MutantTask } from '../workers/mutate-worker.ts'
import type { Instrumenter } from './instrumentation.ts'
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
  /** Watchdog timeout for one handler, in ms. */
  readonly stall: number
  readonly signal: AbortSignal
}

/** Creates a thread pool that runs the mutants and the baselines (the unmutated scenarios). */
export class MutationCampaign {
  private readonly code: string
  private readonly instrumenter: Instrumenter
  private readonly mutatesClients: boolean
  private readonly jobs: number
  private readonly seeds: SeedRange
  private readonly addsGuidedRuns: boolean
  private readonly stall: number
  private readonly signal: AbortSignal
  private readonly pool: Promise<Tinypool>

  constructor(
    { code, instrumenter, mutatesClients }: InstrumentedCode,
    { jobs, seeds, addsGuidedRuns, stall, signal }: MutationOptions,
  ) {
    this.code = code
    this.instrumenter = instrumenter
    this.mutatesClients = mutatesClients
    this.jobs = jobs
    this.seeds = seeds
    this.addsGuidedRuns = addsGuidedRuns
    this.stall = stall
    this.signal = signal
    // Every queued scenario adds an abort listener.
    setMaxListeners(0, signal)
    this.pool = createThreadPool('mutate-worker', jobs)
  }

  /** Runs a scenario without mutations. */
  async runBaseline(scenarioIndex: number): Promise<Baseline> {
    const task = { scenario: scenarioIndex, seeds: this.seeds, addsGuidedRuns: this.addsGuidedRuns }
    const baseline = await this.run<Omit<BaselineTask, keyof CodeTask>, Baseline>(task)
    if (!('abortReason' in baseline)) return baseline
    const { abortReason, runsStarted } = baseline
    const number = this.seeds.first + runsStarted - 1
    return {
      runs: [],
      failure:
        abortReason === null
          ? null
          : { scenario: scenarioIndex, type: 'seed', number, reason: abortReason },
    }
  }

  /** Runs the mutants concurrently and reports each result as it arrives. */
  async runMutants(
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
        if (this.signal.aborted) return
        const result = await this.runMutant(mutant, baselineRuns, eventLimits)
        if (result !== null) onResult(mutant, result)
      }
    }
    await Promise.all(Array.from({ length: this.jobs }, work))
  }

  async end(): Promise<void> {
    await (await this.pool).destroy()
  }

  private async runMutant(
    mutant: number,
    baselineRuns: readonly BaselineRun[],
    eventLimits: MutantTask['eventLimits'],
  ): Promise<MutantResult | null> {
    // `reached[mutant]` is 1 if the run executed the mutant's code.
    const notCovering = baselineRuns.filter(({ reached }) => reached[mutant] === 0)
    const covering = baselineRuns.filter(({ reached }) => reached[mutant] === 1)
    if (covering.length === 0) return { type: 'no coverage' }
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
    const result = await this.run<Omit<MutantTask, keyof CodeTask>, MutantResult>({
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

  private async run<Task, Result>(task: Task): Promise<Result | AbortedTask> {
    const watchdog = startWatchdog(this.stall, [], this.signal)
    const { vitals } = watchdog
    try {
      const mutants = this.instrumenter.mutants.length
      const fullTask = {
        ...task,
        code: this.code,
        mutants,
        mutatesClients: this.mutatesClients,
        vitals,
      }
      return await (await this.pool).run(fullTask, { signal: watchdog.signal })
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
}

/** A task whose thread had to be terminated. */
interface AbortedTask {
  /** `null` if the user pressed Ctrl-C. */
  readonly abortReason: string | null
  readonly runsStarted: number
}
