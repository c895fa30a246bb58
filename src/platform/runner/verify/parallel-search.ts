import { setImmediate } from 'node:timers/promises'
import type { VerifyProgress } from '../../../search/verify/progress.ts'
import type { SavedLevels } from '../../../search/verify/shards/level-coordinator.ts'
import type { Coordination } from '../../../search/verify/shards/protocol.ts'
import type { SearchSnapshot } from '../../../search/verify/shards/search-snapshot.ts'
import type { Verification } from '../../../search/verify/verification.ts'
import { createShardedSearch } from '../../../search/verify/verify.ts'
import type { VerifyOptions } from '../../../search/verify/verify-options.ts'
import { resetWarnings } from '../../../search/verify/warnings.ts'
import { activities, runAsActivity } from '../../../simulator/kernel/activity.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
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

/** A search of this length would end before its workers have started. */
const SHORT_SEARCH_MS = 1_000

/**
 * Runs a breadth-first search that starts on one thread and spreads to workers once it is large.
 * Each thread holds one shard of the search, and `levels` coordinates them. It proceeds in
 * rounds: every shard gets one command, and the next round starts when all have replied.
 */
export async function runParallelSearch(
  scenario: Scenario,
  options: ShardedOptions,
): Promise<Verification> {
  /** The workers that have joined the search. */
  let workers: readonly ShardLink[] = []
  let workersStarted = false
  let startedAt = Date.now()
  let savedAt = Date.now()
  resetWarnings(scenario)
  const { levels, shard, conclude } = createShardedSearch(scenario, options)
  const { links, startWorkers, forceParallel, save, progress, stop } = options
  // An older checkpoint lacks states with deadlocks or backlogs, so such a search starts again.
  const { findsAllDeadlocks, findsBacklogs } = options.from?.levels ?? {}
  const isOutdated =
    (shard.model.mayEnd && !findsAllDeadlocks) ||
    (shard.system.budgets.connectionBreaksSlot >= 0 && !findsBacklogs)
  const from = isOutdated ? null : options.from

  await begin()
  while (!(await runRounds())) {
    if (isCheckpointDue()) await saveCheckpoint()
    if (areWorkersReady()) attachWorkers()
  }
  // A search can be resumed if a bound stopped it (`exhausted`) and no reduction proved unsound.
  const isResumable = levels.exhausted !== null && levels.unsound === null
  if (isResumable && save !== null) await saveCheckpoint()
  return conclude()

  function isCheckpointDue(): boolean {
    return save !== null && Date.now() - savedAt > CHECKPOINT_INTERVAL_MS
  }

  function areWorkersReady(): boolean {
    return workersStarted && workers.length < links.length && links.every(({ isReady }) => isReady)
  }

  function shouldStartWorkers(): boolean {
    if (workersStarted || links.length === 0 || !shard.isShareable) return false
    const found = levels.states - (from?.levels.states ?? 0)
    const elapsedMs = Date.now() - startedAt
    if (!forceParallel) return isParallelFaster(levels.progress, found, elapsedMs)
    // A search with checkpoints is known to be long.
    return save !== null || from !== null || elapsedMs > SHORT_SEARCH_MS
  }

  async function begin(): Promise<void> {
    if (from === null) return runAsActivity(activities.events, () => shard.begin())
    levels.restore(from.levels, from.parts)
    startedAt = Date.now()
    if (!shouldStartWorkers()) return
    launchWorkers()
    await Promise.all(links.map((link) => link.ready()))
    attachWorkers()
  }

  /** Runs rounds until the search ends (true) or pauses to checkpoint or attach workers (false). */
  function runRounds(): Promise<boolean> {
    let roundStart = Date.now()
    return drive(levels.rounds(), async () => {
      const roundMs = Date.now() - roundStart
      roundStart += roundMs
      if (roundMs < MIN_ROUND_MS)
        levels.statesPerRound = Math.min(MAX_ROUND_SIZE, 2 * levels.statesPerRound)
      else if (roundMs > MAX_ROUND_MS)
        levels.statesPerRound = Math.max(1, Math.floor(levels.statesPerRound / 2))
      progress(levels.progress)
      const reason = stop()
      if (reason !== null) levels.stop(reason)
      if (shouldStartWorkers()) launchWorkers()
      // Yield so that the workers' ready messages are received.
      if (workersStarted && workers.length < links.length) await setImmediate()
      if (areWorkersReady() || isCheckpointDue()) levels.pause()
    })
  }

  function launchWorkers(): void {
    workersStarted = true
    startWorkers()
  }

  async function saveCheckpoint(): Promise<void> {
    const parts = [await drive(levels.snapshot())]
    save!({ parts, levels: levels.save() })
    savedAt = Date.now()
  }

  function attachWorkers(): void {
    workers = links
    const joinRequests = levels.createJoinRequests(workers.length, sharedMemory)
    for (const [index, worker] of workers.entries()) worker.sendJoinRequest(joinRequests[index]!)
  }

  /** Sends each round's commands to the shards and feeds their replies back to the generator. */
  async function drive<Result>(
    commands: Coordination<Result>,
    onRound?: () => Promise<void>,
  ): Promise<Result> {
    let next = commands.next()
    while (!next.done) {
      const [localCommand, ...remoteCommands] = next.value
      const remoteReplies = remoteCommands.map((command, index) => workers[index]!.execute(command))
      const reply = runAsActivity(activities.events, () => shard.execute(localCommand!))
      const replies = [reply, ...(await Promise.all(remoteReplies))]
      await onRound?.()
      next = commands.next(replies)
    }
    return next.value
  }
}
