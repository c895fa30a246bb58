import { sumBy } from '../../../simulator/data/collections.ts'
import { type Diagnostic, DiagnosticSet } from '../../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import type { VerifyBounds } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { describeIdleTimers } from '../advice/idle-timers.ts'
import { Audit, type LayoutBatch, type UnsoundReduction } from '../audit/audit.ts'
import type { Gap } from '../audit/calls.ts'
import type { Fingerprint } from '../order/fingerprints.ts'
import type { VerifyProgress } from '../progress.ts'
import type { LogLayouts } from '../states/generators/log-layouts.ts'
import type { StepViolation } from '../states/nodes/local-state.ts'
import type { SearchSetup } from '../states/transition-system.ts'
import { type ExhaustedBound, isOutOfMemory, isVerdictCertain } from '../termination.ts'
import { keepBest } from './findings.ts'
import type {
  CandidateFinding,
  Coordination,
  JoinRequest,
  KnownFindings,
  ShardReply,
} from './protocol.ts'
import { RoundScheduler } from './round-scheduler.ts'
import { exportVisited, type SearchSnapshot } from './search-snapshot.ts'
import type { Shard } from './shard.ts'
import type { SharedMemory } from './table.ts'

/** A violation or a reached `sometimes` target. */
export interface Finding extends StepViolation {
  /** The number of steps from the initial state. */
  readonly depth: number
  /** A shortest path to it, starting at an initial state. */
  readonly states: readonly Fingerprint[]
}

/** The coordinator's counts and findings, as stored in a checkpoint. */
export interface SavedLevels {
  readonly violations: readonly Finding[]
  readonly reached: readonly Finding[]
  readonly generated: number
  /** Absent in older checkpoints. */
  readonly unchanged?: number | null
  readonly states: number
  readonly queued: number
  /** The number of terminal states. */
  readonly ends: number
  readonly handlerRuns: number
  readonly depth: number
  /** The depth of the states being found. */
  readonly level: number
  /** Whether all states at that depth have been found. */
  readonly isLevelDone: boolean
  readonly levels: readonly number[]
  /**
   * The layouts (key orders and aliasing) in which values were seen; absent in older checkpoints.
   */
  readonly layouts?: LayoutBatch
  /** The cases that the search or its audit did not cover; absent in older checkpoints. */
  readonly gaps?: readonly Gap[]
  /** Whether all steps so far have passed the audit; absent in older checkpoints. */
  readonly isAudited?: boolean
  /** Absent in older checkpoints, whose searches may have missed deadlocks. */
  readonly findsAllDeadlocks?: true
  /** Absent in older checkpoints, whose searches ignored paused nodes. */
  readonly findsBacklogs?: true
  /** See `LogLayouts`; absent in older checkpoints. */
  readonly hasCanonicalLogs?: boolean
  /** The subjects of `vacuityWarnings`; absent in older checkpoints. */
  readonly idleSubjects?: readonly string[]
  /** What the steps so far have emitted; absent in older checkpoints. */
  readonly diagnostics?: readonly Diagnostic[]
}

/**
 * Coordinates a level-synchronous breadth-first search, of which each thread runs one shard. All
 * shards finish one depth, in several rounds, before any goes deeper. Counts and findings therefore
 * do not depend on the number of shards.
 */
export class LevelCoordinator {
  violations: Finding[] = []
  reached: Finding[] = []
  /** The number of transitions examined, including those into initial states. */
  generated = 0
  /** How many of those are self-loops; `null` if unknown. */
  unchanged: number | null = 0
  states = 0
  /** The number of states waiting to be expanded. */
  queued = 0
  /** The greatest depth reached. */
  depth = 0
  /** The number of terminal states. */
  ends = 0
  bytes = 0
  handlerRuns = 0
  /** The limit that ended the search early, if any. */
  exhausted: ExhaustedBound | null = null
  /** A reduction that the audit at the end of the search found invalid. */
  unsound: UnsoundReduction | null = null
  /** The cases that the search or its audit did not cover. */
  readonly gaps = new Set<Gap>()
  /** The properties that no shard has exercised, as of the last audit. */
  vacuityWarnings: readonly Diagnostic[] = []
  readonly diagnostics = new DiagnosticSet()
  /** After a checkpoint: what had not been exercised before it. */
  private idleBefore: readonly string[] | undefined
  /** The most states that a shard expands per round. It does not affect the results. */
  statesPerRound = 1024

  private readonly bounds: VerifyBounds
  private readonly scenario: Scenario
  /** The depth of the states being found. */
  private level = 0
  /** Whether all states at that depth have been found. */
  private isLevelDone = false
  /** The number of states at each depth. */
  private levelSizes: number[] = []
  private isPaused = false
  /** Whether the search was resumed from a checkpoint, or audited for one. */
  private hasCheckpoint = false
  /** The counts from the checkpoint that this search resumed. */
  private restoredCounts: Pick<
    LevelCoordinator,
    'generated' | 'unchanged' | 'ends' | 'handlerRuns'
  > = {
    generated: 0,
    unchanged: 0,
    ends: 0,
    handlerRuns: 0,
  }
  private readonly firstShard: Shard
  private readonly scheduler: RoundScheduler
  /** The findings in the shards' latest replies. */
  private candidates: Pick<ShardReply, 'violations' | 'reached'> = { violations: [], reached: [] }

  /** @param firstShard the shard on this thread */
  constructor({ scenario, bounds }: SearchSetup, firstShard: Shard) {
    this.firstShard = firstShard
    this.scheduler = new RoundScheduler(firstShard.visited)
    this.bounds = bounds
    this.scenario = scenario
  }

  get progress(): VerifyProgress {
    const { generated, unchanged, states, queued, depth, bytes, levelSizes } = this
    return { generated, unchanged, states, queued, depth, bytes, walks: null, levels: levelSizes }
  }

  /** Whether every state has been expanded. */
  get isComplete(): boolean {
    return this.queued === 0 && this.exhausted === null
  }

  private get logLayouts(): LogLayouts {
    return this.firstShard.system.local.locals.logLayouts
  }

  private get known(): KnownFindings {
    const levelSize = this.levelSizes.at(-1) ?? 0
    return { levelSize, violated: listNames(this.violations), reached: listNames(this.reached) }
  }

  /** Ends the search after this round. */
  stop(reason: 'time' | 'stopped'): void {
    this.exhausted ??= reason
  }

  /** Pauses the search after this round. Call `rounds` again to resume it. */
  pause(): void {
    this.isPaused = true
  }

  /** Runs the search. Returns true when it is over, or false if it was paused. */
  *rounds(): Coordination<boolean> {
    this.isPaused = false
    for (;;) {
      if ((this.isLevelDone && this.isOver()) || this.exhausted !== null) {
        yield* this.audit(this.exhausted !== null)
        return true
      }
      if (this.unsound !== null) return true
      if (this.isPaused) return false
      const level = this.isLevelDone
        ? { ...this.known, levelStart: this.firstShard.visited.allocated }
        : null
      if (this.isLevelDone) this.level++
      this.isLevelDone = false
      this.aggregate(yield* this.scheduler.expand(level, this.statesPerRound))
      if (!this.isLevelDone && isOutOfMemory(this.bounds, this.bytes)) this.exhausted ??= 'memory'
    }
  }

  /** @param mayResume Whether a checkpoint may follow; see `RoundScheduler.audit`. */
  private *audit(mayResume: boolean): Coordination<void> {
    this.hasCheckpoint ||= mayResume
    const { unsound, gaps, vacuityWarnings, timerUses, diagnostics } =
      yield* this.scheduler.audit(mayResume)
    this.unsound ??= unsound
    const idleTimers = this.isComplete ? describeIdleTimers(timerUses, this.bounds) : []
    const { idleBefore } = this
    this.vacuityWarnings =
      idleBefore === undefined
        ? [...vacuityWarnings, ...idleTimers]
        : vacuityWarnings.filter(({ subject }) => idleBefore.includes(subject))
    for (const diagnostic of diagnostics) this.diagnostics.add(diagnostic)
    for (const gap of gaps) this.addGap(gap)
  }

  /**
   * A checkpoint makes the audit try every order of keys, even if no code reads it. A search
   * without a checkpoint may then have no gap, and is much cheaper than one without merging.
   */
  private addGap(gap: Gap): void {
    this.gaps.add(gap === 'layouts' && this.hasCheckpoint ? 'resumed' : gap)
  }

  /** Creates the requests with which `otherCount` more shards join a paused single-shard search. */
  createJoinRequests(otherCount: number, memory: SharedMemory): readonly JoinRequest[] {
    const count = 1 + otherCount
    const table = this.scheduler.share(count, memory)
    const level = { ...this.known, levelStart: this.firstShard.visited.levelStart }
    this.firstShard.shardCount = count
    return Array.from({ length: otherCount }, (_, other) => ({
      index: other + 1,
      count,
      table,
      level,
      hasCanonicalLogs: this.logLayouts.isCanonical,
    }))
  }

  /**
   * Collects the visited and queued states of all shards, for a checkpoint. That omits the steps
   * taken so far, so they are audited now, unless the end of the search has done that.
   */
  *snapshot(): Coordination<SearchSnapshot> {
    if (this.exhausted === null) yield* this.audit(true)
    // `part: true` requests each shard's queued states.
    const replies = yield* this.scheduler.broadcast(() => ({ part: true }))
    this.aggregate(replies)
    return {
      ...exportVisited(this.firstShard.visited),
      waiting: replies.map(({ part }) => part!),
      ...this.candidates,
    }
  }

  /** Returns the violations, including those of an unfinished level if the search ended early. */
  listViolations(): readonly Finding[] {
    if (!this.isLevelDone) this.reportLevelFindings()
    return this.violations
  }

  /** Returns the counts and findings, for a checkpoint. */
  save(): SavedLevels {
    const { generated, unchanged, states, queued, ends, handlerRuns, depth, level, isLevelDone } =
      this
    return {
      violations: [...this.violations],
      reached: [...this.reached],
      generated,
      unchanged,
      states,
      queued,
      ends,
      handlerRuns,
      depth,
      level,
      isLevelDone,
      levels: [...this.levelSizes],
      // A new audit has exported nothing yet, and so exports all layouts.
      layouts: new Audit(this.firstShard.model).exportLayouts(),
      gaps: [...this.gaps],
      isAudited: this.unsound === null,
      findsAllDeadlocks: true,
      findsBacklogs: true,
      diagnostics: this.diagnostics.list(),
      idleSubjects: this.vacuityWarnings.map(({ subject }) => subject),
      hasCanonicalLogs: this.logLayouts.isCanonical,
    }
  }

  /**
   * Resumes from a checkpoint. The first shard counts from zero. `parts` holds the saved states, as
   * one snapshot or one per thread.
   */
  restore(saved: SavedLevels, parts: readonly SearchSnapshot[]): void {
    this.violations = [...saved.violations]
    this.reached = [...saved.reached]
    const {
      generated,
      unchanged = null,
      states,
      queued,
      ends,
      handlerRuns,
      depth,
      level,
      isLevelDone,
    } = saved
    this.levelSizes = [...saved.levels]
    this.restoredCounts = { generated, unchanged, ends, handlerRuns }
    Object.assign(this, this.restoredCounts, { states, queued, depth, level, isLevelDone })
    this.hasCheckpoint = true
    this.idleBefore = saved.idleSubjects ?? []
    for (const diagnostic of saved.diagnostics ?? []) this.diagnostics.add(diagnostic)
    // The saved fingerprints are valid only with the keys from which they were computed.
    this.logLayouts.isCanonical =
      saved.hasCanonicalLogs ??
      (saved.isAudited === true &&
        saved.layouts!.locals.every(({ generator }) => this.logLayouts.keepsOlderKey(generator)))
    for (const gap of saved.gaps ?? []) this.addGap(gap)
    if (saved.isAudited) this.firstShard.audit.resume(saved.layouts!)
    else this.gaps.add('resumed')
    this.firstShard.restore(parts, this.known)
  }

  /** Sums the shards' counts, and finishes the level once all its states have been found. */
  private aggregate(replies: readonly ShardReply[]): void {
    const sum = (
      counter:
        | 'generated'
        | 'unchanged'
        | 'states'
        | 'waiting'
        | 'next'
        | 'ends'
        | 'bytes'
        | 'handlerRuns',
    ) => sumBy(replies, (reply) => reply[counter])
    const { restoredCounts } = this
    this.generated = restoredCounts.generated + sum('generated')
    this.unchanged =
      restoredCounts.unchanged === null ? null : restoredCounts.unchanged + sum('unchanged')
    this.states = sum('states')
    // `waiting` and `next` count a shard's queued states at this depth and at the next.
    this.queued = sum('waiting') + sum('next')
    this.ends = restoredCounts.ends + sum('ends')
    this.bytes = this.firstShard.visited.bytes + sum('bytes')
    this.handlerRuns = restoredCounts.handlerRuns + sum('handlerRuns')
    if (replies.some(({ next }) => next > 0)) this.depth = this.level
    this.candidates = {
      violations: replies.flatMap(({ violations }) => violations),
      reached: replies.flatMap(({ reached }) => reached),
    }
    if (this.isLevelDone || replies.some(({ waiting }) => waiting > 0)) return
    this.isLevelDone = true
    if (this.queued > 0) this.levelSizes.push(this.queued)
    this.reportLevelFindings()
  }

  /** Turns this level's best candidates into findings with traces. */
  private reportLevelFindings(): void {
    const { violations, reached } = this.candidates
    for (const [candidates, findings] of [
      [pickBestPerProperty(violations), this.violations],
      [pickBestPerProperty(reached), this.reached],
    ] as const)
      for (const candidate of candidates) {
        const { property, message, stack } = candidate
        const states = this.firstShard.traceTo(candidate)
        const depth = states.length - 1
        findings.push({ property, message, depth, states, ...(stack !== undefined && { stack }) })
      }
  }

  /** Whether the state space is exhausted, the verdict is certain, or a bound is reached. */
  private isOver(): boolean {
    const isFinished =
      this.queued === 0 || isVerdictCertain(this.scenario, this.violations, this.reached.length)
    if (isFinished) this.exhausted = null
    else this.checkBounds()
    return isFinished || this.exhausted !== null
  }

  private checkBounds(): void {
    const { depth, states } = this.bounds
    if (depth !== undefined && this.depth >= depth) this.exhausted ??= 'depth'
    else if (states !== undefined && this.states >= states) this.exhausted ??= 'states'
    else if (isOutOfMemory(this.bounds, this.bytes)) this.exhausted ??= 'memory'
  }
}

/** Returns the candidate to report for each property, sorted by name. */
function pickBestPerProperty(candidates: readonly CandidateFinding[]): readonly CandidateFinding[] {
  const bestByProperty = new Map<string, CandidateFinding>()
  for (const candidate of candidates) keepBest(bestByProperty, candidate)
  return [...bestByProperty.values()].sort((a, b) => (a.property < b.property ? -1 : 1))
}

function listNames(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ property }) => property)
}
