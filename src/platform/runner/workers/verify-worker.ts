import { existsSync, renameSync } from 'node:fs'
import { isMainThread, type MessagePort } from 'node:worker_threads'
import type { Explanation } from '../../../failures/explain/explain.ts'
import type { VerifyProgress } from '../../../search/verify/progress.ts'
import type { Verification } from '../../../search/verify/verification.ts'
import { isShardable, verify } from '../../../search/verify/verify.ts'
import { activities, runAsActivity } from '../../../simulator/kernel/activity.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { expectsViolation, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { explainWithinBudget } from '../reports/budgeted-explanation.ts'
import { watchdogLayout } from '../threads/watchdog.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'
import { readCheckpoint, type SearchIdentity, writeCheckpoint } from '../verify/checkpoint-file.ts'
import {
  runParallelSearch,
  type SearchSettings,
  type SearchState,
} from '../verify/parallel-search.ts'
import { ShardLink } from '../verify/shard-link.ts'

export interface VerifyTask extends ScenarioTask {
  readonly search: SearchSettings
  /** Search time limit, in wall-clock ms; `null` for none. */
  readonly time: number | null
  /** A limit for explaining a counterexample, in µs of real time, instead of the default. */
  readonly budget?: number | undefined
  /** Where to write periodic checkpoints, and the identity to store in them; `null` for none. */
  readonly checkpoint: {
    readonly path: string
    /** Where the first save moves the checkpoint that it replaces. */
    backupPath: string | null
    readonly identity: SearchIdentity
  } | null
  /** The checkpoint to resume from, and the search time already spent in wall-clock ms. */
  readonly resume: { readonly path: string; readonly took: number } | null
  /** Ports to the shard workers of a parallel breadth-first search. */
  readonly links: readonly MessagePort[]
  /** Use the shard workers even if that is slower. */
  readonly forceParallel: boolean
}

/** A progress update, a request to start the shard workers (`'share'`), or a line to print. */
export type VerifyMessage =
  VerifyProgress | 'share' | { readonly checkpointNotice: string; readonly hasBackup?: true }

export interface VerifyResult {
  readonly verification: Verification
  /**
   * Explains the first unexpected safety violation, or else the first expected one. `null` if none
   * replays. Liveness violations are not explained.
   */
  readonly explanation: Explanation | null
  /** Search time, in wall-clock ms. */
  readonly took: number
  /** Whether the most recent checkpoint was written successfully; `null` if none was due. */
  readonly isSaved: boolean | null
}

/** Runs the search and shrinks its counterexample. */
function searchAndExplain(
  scenario: Scenario,
  task: VerifyTask & ThreadTask,
): VerifyResult | Promise<VerifyResult> {
  const { search, time, budget, forceParallel, checkpoint, resume, vitals, port } = task
  // A search on the main thread is being debugged, or its scenario does not work in a worker.
  const links = isMainThread ? [] : task.links
  const startTime = Date.now()
  let lastReportTime = startTime
  const isStopped = () => Atomics.load(vitals, watchdogLayout.stopOffset) === 1
  const options = {
    ...search,
    stop: () =>
      isStopped() ? 'stopped' : time !== null && Date.now() - startTime > time ? 'time' : null,
    progress: (progress: VerifyProgress) => {
      if (Date.now() - lastReportTime < 100) return
      lastReportTime = Date.now()
      port.postMessage(progress satisfies VerifyMessage)
    },
  } as const
  const previousElapsedMs = resume?.took ?? 0
  let isSaved: boolean | null = null
  let backupPath = checkpoint?.backupPath ?? null
  const save = (state: SearchState) => {
    const { path, identity } = checkpoint!
    const header = {
      ...identity,
      took: previousElapsedMs + Date.now() - startTime,
      states: state.levels.states,
    }
    try {
      if (backupPath !== null && existsSync(path)) {
        renameSync(path, backupPath)
        const checkpointNotice = `The earlier checkpoint ${path} is kept as ${backupPath}.`
        port.postMessage({ checkpointNotice, hasBackup: true } satisfies VerifyMessage)
      }
      backupPath = null
      writeCheckpoint(path, header, state)
      isSaved = true
    } catch (error) {
      // Keep searching: the progress is valuable, and the next checkpoint may succeed.
      isSaved = false
      port.postMessage({ checkpointNotice: getErrorMessage(error) } satisfies VerifyMessage)
    }
  }
  const conclude = (verification: Verification): VerifyResult => {
    const took = previousElapsedMs + Date.now() - startTime
    // Keep those that a simulation reproduces (`replays`), and skip liveness counterexamples
    // (those with a `cycle`). Shrinking could turn one into an unfair run that just withholds
    // messages.
    const replayable = verification.violations.filter(
      ({ replays, cycle }) => replays && cycle === undefined,
    )
    const toExplain =
      replayable.find(({ property }) => !expectsViolation(scenario, property)) ?? replayable[0]
    const explanation =
      toExplain === undefined
        ? null
        : explainWithinBudget(scenario, toExplain.plan, toExplain.property, {
            budget,
            mustNotLengthen: true,
            isInterrupted: isStopped,
          })
    return { verification, explanation, took, isSaved }
  }
  const isSingleThreaded = links.length === 0 && checkpoint === null && resume === null
  if (isSingleThreaded || !isShardable(search.order, scenario))
    return conclude(runAsActivity(activities.events, () => verify(scenario, options)))
  return runParallelSearch(scenario, {
    ...options,
    links: links.map((link) => new ShardLink(link)),
    forceParallel,
    startWorkers: () => port.postMessage('share' satisfies VerifyMessage),
    from: resume === null ? null : readCheckpoint(resume.path),
    save: checkpoint === null ? null : save,
  }).then(conclude)
}

export default defineScenarioWorker(searchAndExplain)
