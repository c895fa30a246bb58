import type { MessagePort } from 'node:worker_threads'
import { type Explanation, explain } from '../../explore/explain/explain.ts'
import { activities, during } from '../../kernel/activity.ts'
import type { VerifyBounds } from '../../simulation/verify-bounds.ts'
import type { OrderName } from '../../verify/order/order-names.ts'
import type { VerifyProgress } from '../../verify/progress.ts'
import type { Reductions } from '../../verify/states/transition-system.ts'
import type { Verification } from '../../verify/verification.ts'
import { isByLevels, verify } from '../../verify/verify.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { scenarioWork, type ThreadTask } from '../threads/thread-task.ts'
import { pulseLayout } from '../threads/watchdog.ts'
import { type CheckpointSubject, readCheckpoint, writeCheckpoint } from '../verify/checkpoint-file.ts'
import { GivenUp, willOutlast } from '../verify/main-thread-attempt.ts'
import { type SearchState, ShardedVerify } from '../verify/parallel-search.ts'
import { ShardLink } from '../verify/shard-link.ts'

export interface VerifyTask {
  readonly file: ScenarioFile
  readonly seed: string
  readonly order: OrderName
  /** How many random walks to take. */
  readonly walks: number
  /** Other bounds of the search than the scenario's. */
  readonly bounds: VerifyBounds
  readonly reductions: Reductions
  /** How long to search, ms of real time; `null` without limit. */
  readonly time: number | null
  /** How long to shrink a counterexample, ms of real time. */
  readonly budget: number
  /** Where the search is kept now and then, and what it is about; `null` if it is not to be kept. */
  readonly checkpoint: { readonly path: string; readonly subject: CheckpointSubject } | null
  /** The checkpoint that it goes on from, and how long it had taken, ms of real time; `null` for the beginning. */
  readonly resume: { readonly path: string; readonly took: number } | null
  /** Lines to threads that can share a search in breadth. */
  readonly links: readonly MessagePort[]
  /** Whether a large search is shared even if that is slower. */
  readonly mustShare: boolean
  /** Of an attempt: after how long it is cut off, ms of real time. */
  readonly cutOffAfter?: number
}

/** What is said on the way: how far the search is, that it should be shared, or why it could not be kept for later. */
export type VerifyNote = VerifyProgress | 'share' | { readonly unsaved: string }

export interface VerifyAnswer {
  readonly verification: Verification
  /**
   * Of the first violation that the scenario does not declare, or else the first; of what never comes to hold there is
   * none. `null` when none replays.
   */
  readonly explanation: Explanation | null
  /** How long the search took, ms of real time. */
  readonly took: number
  /** Whether it was kept for later as it stood last. */
  readonly isSaved: boolean
}

/**
 * Searches, and shrinks what it finds. An unshared search is synchronous: if it threw into a
 * promise just as it is cut off, nothing would handle the rejection.
 */
export default scenarioWork(
  (scenario, task: VerifyTask & ThreadTask): VerifyAnswer | Promise<VerifyAnswer> => {
    const {
      seed,
      order,
      walks,
      bounds,
      reductions,
      time,
      budget,
      links,
      mustShare,
      checkpoint,
      resume,
      pulse,
      port,
    } = task
    const vitals = new Int32Array(pulse)
    const begun = Date.now()
    let toldAt = begun
    const isStopped = () => Atomics.load(vitals, pulseLayout.stopAt) === 1
    const watching = {
      vitals,
      stop: () => (isStopped() ? 'stopped' : time !== null && Date.now() - begun > time ? 'time' : null),
      progress: (progress: VerifyProgress) => {
        if (task.cutOffAfter && willOutlast(progress, Date.now() - begun, task.cutOffAfter))
          throw new GivenUp()
        if (Date.now() - toldAt < 100) return
        toldAt = Date.now()
        port.postMessage(progress satisfies VerifyNote)
      },
    } as const
    const tookBefore = resume?.took ?? 0
    let isSaved = false
    const save = (state: SearchState) => {
      const { path, subject } = checkpoint!
      const header = { ...subject, took: tookBefore + Date.now() - begun, states: state.levels.states }
      try {
        writeCheckpoint(path, header, state)
        isSaved = true
      } catch (error) {
        // What was found so far is worth more than an end, and there may be room again later.
        isSaved = false
        const unsaved = error instanceof Error ? error.message : String(error)
        port.postMessage({ unsaved } satisfies VerifyNote)
      }
    }
    const conclude = (verification: Verification): VerifyAnswer => {
      const took = tookBefore + Date.now() - begun
      const declared = new Set(scenario.violates.map(({ name }) => name))
      // A run that only ends in silence would be shrunk to one that withholds what it must not.
      const replaying = verification.violations.filter(({ replays, cycle }) => replays && cycle === undefined)
      const told = replaying.find(({ property }) => !declared.has(property)) ?? replaying[0]
      const shrinkingSince = Date.now()
      const explanation =
        told === undefined
          ? null
          : explain(scenario, told.plan, told.property, {
              vitals,
              stop: () => isStopped() || Date.now() - shrinkingSince > budget,
            })
      return { verification, explanation, took, isSaved }
    }
    const isAlone = links.length === 0 && checkpoint === null && resume === null
    if (isAlone || !isByLevels(order, scenario)) {
      const options = { seed, order, walks, bounds, reductions, ...watching }
      return conclude(during(activities.events, () => verify(scenario, options)))
    }
    const sharded = new ShardedVerify(scenario, {
      seed,
      bounds,
      reductions,
      ...watching,
      links: links.map((link) => new ShardLink(link)),
      mustShare,
      startOthers: () => port.postMessage('share' satisfies VerifyNote),
      from: resume === null ? null : readCheckpoint(resume.path),
      save: checkpoint === null ? null : save,
    })
    return sharded.run().then(conclude)
  },
)
