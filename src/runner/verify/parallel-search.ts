import { setImmediate } from 'node:timers/promises'
import { activities, runAsActivity } from '../../simulator/kernel/activity.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { VerifyProgress } from '../../verify/progress.ts'
import type { SavedLevels } from '../../verify/shards/level-coordinator.ts'
import type { Coordination } from '../../verify/shards/protocol.ts'
import type { SearchSnapshot } from '../../verify/shards/search-snapshot.ts'
import type { Verification } from '../../verify/verification.ts'
import { createShardedSearch, type ShardedSearch } from '../../verify/verify.ts'
import type { VerifyOptions } from '../../verify/verify-options.ts'
import { resetWarnings } from '../../verify/warnings.ts'
import { isParallelFaster } from './parallelism-policy.ts'
import { type ShardLink, sharedMemory } from './shard-link.ts'

/** The complete state of a search. It can be resumed with any number of threads. */
export interface SearchState {
  /** The coordinator's record of the breadth-first levels. */
  readonly levels: SavedLevels
  /** Snapshots of the visited states and the frontier. */
  readonly parts: readonly SearchSnapshot[]
}

/** The options of a search that can be sent to another thread. */
export type SearchSettings = Required<
  Pick<VerifyOptions, 'seed' | 'order' | 'walks' | 'bounds' | 'reductions'>
>

interface ShardedOptions extends SearchSettings {
  /** Progress counters read by the watchdog. */
  readonly vitals: Int32Array
  /** Connections to the worker threads, which `startWorkers` starts on demand. */
  readonly links: readonly ShardLink[]
  readonly startWorkers: () => void
  /** Use the workers even if that is slower, because the user asked for them. */
  readonly forceParallel: boolean
  /** The checkpoint to resume from, or `null` to start at the initial state. */
  readonly from: SearchState | null
  /** Called periodically and when a bound is exhausted; `null` disables checkpoints. */
  readonly save: ((state: SearchState) => void) | null
  readonly progress: (progress: VerifyProgress) => void
  /** Polled after each round. Returns why to stop (time limit or user request), or `null`. */
  readonly stop: () => 'time' | 'stopped' | null
}

/**
 * Target duration of a round, in wall-clock time: just long enough to amortize the barrier between
 * rounds.
 */
const MIN_ROUND_MS = 50
const MAX_ROUND_MS = 200
/** The most states to expand in one round. */
const MAX_ROUND_SIZE = 1 << 16

const CHECKPOINT_INTERVAL_MS = 60_000

/**
 * A breadth-first search that starts on one thread and spreads to worker threads once it is large.
 * Each thread holds one shard of the search, and `search.levels` coordinates them. It proceeds in
 * rounds: every shard gets one command, and the next round starts when all have replied.
 */
export class ParallelModelChecker {
  private readonly options: ShardedOptions
  private readonly search: ShardedSearch
  /** The workers that have joined the search. */
  private workers: readonly ShardLink[] = []
  private workersStarted = false
  private startedAt = Date.now()
  private savedAt = Date.now()

  constructor(scenario: Scenario, options: ShardedOptions) {
    this.options = options
    resetWarnings(scenario)
    this.search = createShardedSearch(scenario, options)
  }

  async run(): Promise<Verification> {
    await this.begin()
    while (!(await this.runRounds())) {
      if (this.isCheckpointDue) await this.save()
      if (this.areWorkersReady) this.attachWorkers()
    }
    // `conclude` builds the verdict.
    const { levels, conclude } = this.search
    // A search can be resumed if a bound stopped it (`exhausted`) and no reduction proved unsound.
    const isResumable = levels.exhausted !== null && levels.unsound === null
    if (isResumable && this.options.save !== null) await this.save()
    return conclude()
  }

  private get isCheckpointDue(): boolean {
    return this.options.save !== null && Date.now() - this.savedAt > CHECKPOINT_INTERVAL_MS
  }

  private get areWorkersReady(): boolean {
    const { links } = this.options
    return (
      this.workersStarted &&
      this.workers.length < links.length &&
      links.every(({ isReady }) => isReady)
    )
  }

  private get shouldStartWorkers(): boolean {
    const { links, forceParallel, from } = this.options
    const { levels, shard } = this.search
    if (this.workersStarted || links.length === 0 || !shard.isShareable) return false
    const found = levels.states - (from?.levels.states ?? 0)
    return forceParallel || isParallelFaster(levels.progress, found, Date.now() - this.startedAt)
  }

  private async begin(): Promise<void> {
    const { from, links } = this.options
    if (from === null) return runAsActivity(activities.events, () => this.search.shard.begin())
    this.search.levels.restore(from.levels, from.parts)
    this.startedAt = Date.now()
    if (!this.shouldStartWorkers) return
    this.launchWorkers()
    await Promise.all(links.map((link) => link.ready()))
    this.attachWorkers()
  }

  /** Runs rounds until the search ends (true) or pauses to checkpoint or attach workers (false). */
  private runRounds(): Promise<boolean> {
    const { levels } = this.search
    const { progress, stop, links } = this.options
    let roundStart = Date.now()
    return this.drive(levels.rounds(), async () => {
      const roundMs = Date.now() - roundStart
      roundStart += roundMs
      if (roundMs < MIN_ROUND_MS)
        levels.statesPerRound = Math.min(MAX_ROUND_SIZE, 2 * levels.statesPerRound)
      else if (roundMs > MAX_ROUND_MS)
        levels.statesPerRound = Math.max(1, Math.floor(levels.statesPerRound / 2))
      progress(levels.progress)
      const reason = stop()
      if (reason !== null) levels.stop(reason)
      if (this.shouldStartWorkers) this.launchWorkers()
      // Yield so that the workers' ready messages are received.
      if (this.workersStarted && this.workers.length < links.length) await setImmediate()
      if (this.areWorkersReady || this.isCheckpointDue) levels.pause()
    })
  }

  private launchWorkers(): void {
    this.workersStarted = true
    this.options.startWorkers()
  }

  private async save(): Promise<void> {
    const { levels } = this.search
    const parts = [await this.drive(levels.snapshot())]
    this.options.save!({ parts, levels: levels.save() })
    this.savedAt = Date.now()
  }

  private attachWorkers(): void {
    this.workers = this.options.links
    const joinRequests = this.search.levels.createJoinRequests(this.workers.length, sharedMemory)
    for (const [index, worker] of this.workers.entries())
      worker.sendJoinRequest(joinRequests[index]!)
  }

  /** Sends each round's commands to the shards and feeds their replies back to the generator. */
  private async drive<Result>(
    commands: Coordination<Result>,
    onRound?: () => Promise<void>,
  ): Promise<Result> {
    let next = commands.next()
    while (!next.done) {
      const [localCommand, ...remoteCommands] = next.value
      const remoteReplies = remoteCommands.map((command, index) =>
        this.workers[index]!.execute(command),
      )
      const reply = runAsActivity(activities.events, () => this.search.shard.execute(localCommand!))
      const replies = [reply, ...(await Promise.all(remoteReplies))]
      await onRound?.()
      next = commands.next(replies)
    }
    return next.value
  }
}
