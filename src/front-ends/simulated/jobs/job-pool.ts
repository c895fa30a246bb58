// Spreads the runs of one inline test over several processes. Only the first process has a campaign,
// which takes its runs one by one in the usual order. The jobs execute the runs that the forecast
// lists next, and so does the first process while it waits for one of theirs.
//
// The outcomes are only a cache. The campaign adopts an early run if it passed and had the same plan,
// and executes any other run itself. So a wrong forecast or a lost job costs only time.

import { setTimeout } from 'node:timers'
import type { RunChecks } from '../../../real-code/inline/checks/run-checks.ts'
import type { RunExecutor } from '../../../search/campaign/campaign.ts'
import type { PlannedRun } from '../../../search/runs/run-sequence.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { requireSameRunInJob } from '../checks/determinism-check.ts'
import { readRealTimeMs } from '../running-test.ts'
import type { CampaignForecast } from '../scheduling/campaign-forecast.ts'
import type { PausingSequence } from '../scheduling/time-slices.ts'
import { expectsAssertionCount } from '../vitest/vitest-state.ts'
import { dependsOnMachine, type EarlyRuns } from './early-runs.ts'
import { Job, type JobListener } from './job.ts'
import { exchangeIntervalMs } from './job-messages.ts'
import { type JobSettings, printNoticeOnce, printObstacle } from './job-settings.ts'
import type { RunOutcome } from './run-outcome.ts'

/** Unaffected by fake timers that a test installs later. */
const realSetTimeout = setTimeout

/** A shorter test would end before a job had loaded its file. */
const startDelayMs = 3_000
const pollIntervalMs = 2
/** A test that has been cancelled notices that only after a pause. */
const pauseMaxMs = 500
/** Early runs reach this many times as far ahead as the queues of all jobs hold. */
const lookaheadPerQueue = 6
/** A job is abandoned once this process has been idle this long, and for this many slow runs. */
const patience = { ms: 5_000, runs: 10 }

export interface CheckedRun {
  readonly run: Run
  readonly checks: RunChecks
}

export class JobPool {
  /** `null` once the jobs have been started, or must not start. */
  private settings: JobSettings | null
  private readonly earlyRuns: EarlyRuns
  private readonly forecast: CampaignForecast
  private readonly jobs: Job[] = []
  private readonly outcomes = new Map<string, RunOutcome>()
  /** The upcoming runs that no process has taken, in order. */
  private unassigned = new Map<string, PlannedRun>()
  /** The jobs' repetitions of the first run, until they are compared with it. */
  private readonly repetitions: RunOutcome[] = []
  private firstRun: Run | undefined
  private exchangeDueAtMs = readRealTimeMs() + startDelayMs
  private longestRunMs = 0
  private receivedCount = 0

  constructor(settings: JobSettings, earlyRuns: EarlyRuns, forecast: CampaignForecast) {
    this.settings = settings
    this.earlyRuns = earlyRuns
    this.forecast = forecast
  }

  /** The processes that are executing runs, including this one. */
  get processCount(): number {
    return 1 + this.listReadyJobs().length
  }

  /** Now and then, takes the jobs' outcomes and gives them further runs. */
  *supplyJobs(): PausingSequence {
    const isDue = this.firstRun !== undefined && readRealTimeMs() >= this.exchangeDueAtMs
    const hasJobs = this.settings !== null || this.jobs.some(({ status }) => status !== 'ended')
    if (isDue && hasJobs) yield* this.exchange()
  }

  /** Executes later runs, or waits, until no job is busy with the campaign's next run. */
  *prepareNextRun(): PausingSequence {
    yield* this.supplyJobs()
    if (this.processCount === 1) return
    const [next] = this.forecast.listRuns()
    if (next === undefined) return
    const nextKey = getKey(next)
    const hasNext = (job: Job) => job.pending.has(nextKey)
    while (this.jobs.some(hasNext)) {
      const [later] = this.unassigned
      if (later === undefined) return yield* this.waitForJobs(hasNext)
      const [key, planned] = later
      this.unassigned.delete(key)
      this.outcomes.set(key, this.earlyRuns.execute(planned))
      yield* this.supplyJobs()
    }
  }

  /**
   * Returns the campaign's run with these options.
   * @throws UsageError if `executeHere` gives another run than an early execution did.
   */
  takeRun(options: Parameters<RunExecutor>[0], executeHere: () => CheckedRun): CheckedRun {
    const { plan, recordCalls, ...otherOptions } = options
    const key = getKey(recordCalls ? plan : plan.seed)
    const { identity, passing } = this.outcomes.get(key) ?? {}
    this.outcomes.delete(key)
    this.unassigned.delete(key)
    // The first seed and a sample of the others have options for further checks.
    if (passing && Object.keys(otherOptions).length === 0 && equal(passing.run.plan, plan))
      return { run: this.earlyRuns.adopt(passing, plan), checks: passing.checks }
    const startedAtMs = readRealTimeMs()
    const result = executeHere()
    this.longestRunMs = Math.max(this.longestRunMs, readRealTimeMs() - startedAtMs)
    if (!dependsOnMachine(result.run, plan)) {
      this.firstRun ??= result.run
      if (identity) requireSameRunInJob(result.run, identity)
    }
    return result
  }

  /** @throws UsageError if a job's runs have left state in its modules that changes the first run. */
  *recheckFirstRun(): PausingSequence {
    for (const job of this.listReadyJobs()) job.check(this.firstRun!.plan)
    yield* this.waitForJobs(({ status }) => status === 'checking')
  }

  stop(): void {
    this.settings = null
    this.outcomes.clear()
    for (const job of this.jobs) job.stop()
  }

  private listReadyJobs(): Job[] {
    return this.jobs.filter(({ status }) => status === 'ready')
  }

  private *waitForJobs(isBusy: (job: Job) => boolean): PausingSequence {
    const deadline = readRealTimeMs() + patience.ms + patience.runs * this.longestRunMs
    const mustWait = () => this.jobs.some(isBusy)
    while (mustWait() && readRealTimeMs() < deadline) yield* this.exchange(mustWait)
    for (const job of this.jobs.filter(isBusy)) job.abandon('it did not respond')
    this.compareRepetitions()
  }

  /** Lets the event loop turn, which delivers the jobs' messages. */
  private *exchange(mustWait = () => false): PausingSequence {
    yield async () => {
      // vitest's main process has been killed, and has left this one behind.
      if (process.connected === false) this.stop()
      this.startJobs()
      const endsAt = readRealTimeMs() + pauseMaxMs
      const isWaiting = () => mustWait() || this.jobs.some((job) => job.isFetchingModules)
      while (isWaiting() && readRealTimeMs() < endsAt)
        await new Promise((resolve) => realSetTimeout(resolve, pollIntervalMs))
    }
    this.compareRepetitions()
    this.assignRuns()
    this.exchangeDueAtMs = readRealTimeMs() + exchangeIntervalMs
  }

  private compareRepetitions(): void {
    for (const { identity } of this.repetitions.splice(0))
      requireSameRunInJob(this.firstRun!, identity!)
  }

  private startJobs(): void {
    const { settings } = this
    this.settings = null
    if (settings === null || this.forecast.listRuns().next().done) return
    if ('obstacle' in settings || expectsAssertionCount()) {
      printObstacle('obstacle' in settings ? settings.obstacle : 'would break expect.assertions')
      return
    }
    const { test, poolIds } = settings
    const listener: JobListener = {
      onOutcome: (key, outcome) => this.addOutcome(key, outcome),
      onCheck: (outcome) => this.repetitions.push(outcome),
      onLoss: (reason) =>
        printNoticeOnce(`'${test.title}' goes on without a further process: ${reason}`),
    }
    try {
      for (const id of poolIds) this.jobs.push(new Job(test, id, this.firstRun!.plan, listener))
    } catch (error) {
      listener.onLoss(getErrorMessage(error))
    }
  }

  /**
   * Processes may differ only after a fault, which the first run may lack. So the 1st, 2nd, 4th, …
   * run of the jobs is not adopted, but executed again and compared.
   */
  private addOutcome(key: string, outcome: RunOutcome): void {
    const { passing: _, ...withoutRun } = outcome
    const isSampled = Number.isInteger(Math.log2(++this.receivedCount))
    this.outcomes.set(key, isSampled ? withoutRun : outcome)
  }

  private assignRuns(): void {
    const jobs = this.listReadyJobs()
    const lookahead = lookaheadPerQueue * sumBy(jobs, ({ queueLength }) => queueLength)
    const open: [string, PlannedRun][] = []
    let position = 0
    for (const planned of this.forecast.listRuns()) {
      if (++position > lookahead) break
      const key = getKey(planned)
      const isTaken = this.outcomes.has(key) || jobs.some(({ pending }) => pending.has(key))
      // This process is about to execute the first.
      if (!isTaken && position > 1) open.push([key, planned])
    }
    const share = Math.ceil(open.length / (jobs.length + 1))
    for (const job of jobs)
      job.request(open.splice(0, Math.min(share, job.queueLength - job.pending.size)))
    this.unassigned = new Map(open)
  }
}

function getKey(planned: PlannedRun): string {
  return typeof planned === 'string' ? planned : JSON.stringify([planned.seed, planned.faults])
}
