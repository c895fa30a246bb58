import type { VerifyBounds } from '../../simulation/verify-bounds.ts'
import type { LayoutBatch, Unsound } from '../audit/audit.ts'
import type { Gap } from '../audit/gaps.ts'
import { type Exhausted, isEnough, isOutOfMemory } from '../ending.ts'
import type { Fingerprint } from '../order/fingerprints.ts'
import type { VerifyProgress } from '../progress.ts'
import { type Candidate, type Course, type Invitation, isBefore, type Known, type Reply } from './exchange.ts'
import { Rounds } from './rounds.ts'
import type { Shard } from './shard.ts'
import { columnsOf, type ShardPart } from './shard-part.ts'
import type { SharedMemory } from './table.ts'

/** A property that was violated, or a situation that was reached. */
export interface Finding {
  readonly property: string
  readonly message: string
  /** After how many steps. */
  readonly depth: number
  /** The states on a shortest way to it, from the first on. */
  readonly states: readonly Fingerprint[]
  readonly stack?: string
}

/** What is counted and found, as plain data. */
export interface SavedLevels {
  readonly violations: readonly Finding[]
  readonly reached: readonly Finding[]
  readonly generated: number
  /** Left out by versions that did not count them. */
  readonly unchanged?: number | null
  readonly states: number
  readonly queued: number
  readonly ends: number
  readonly handlerRuns: number
  readonly depth: number
  /** How many steps away the states are that are being found. */
  readonly level: number
  /** Whether they all are found. */
  readonly isLevelDone: boolean
  readonly levels: readonly number[]
  /** The layouts that have been met; absent in older checkpoints. */
  readonly layouts?: LayoutBatch
  /** Absent in older checkpoints. */
  readonly gaps?: readonly Gap[]
}

/**
 * The course of a breadth-first search over shards: all of them expand the states of one depth, round by round, before
 * any goes deeper. So a depth is looked at to its end, and what is counted and found there does not depend on how many
 * shards there are.
 */
export class Levels {
  readonly violations: Finding[] = []
  readonly reached: Finding[] = []
  /** How many steps were looked at, the beginning included. */
  generated = 0
  /** How many of them lead back to where they are taken from; `null` when that is not known. */
  unchanged: number | null = 0
  states = 0
  /** How many states wait to be expanded. */
  queued = 0
  /** How many steps the farthest state is away. */
  depth = 0
  /** How many states have no other next one than themselves. */
  ends = 0
  bytes = 0
  handlerRuns = 0
  exhausted: Exhausted | null = null
  /** A reduction that the audit at the end of the search found invalid. */
  unsound: Unsound | null = null
  /** What the search or its audit has left out. */
  readonly gaps = new Set<Gap>()
  /** How many states each shard expands in a round; it makes no difference to what is counted and found. */
  pace = 1024

  private readonly bounds: VerifyBounds
  private readonly expected: ReadonlySet<string>
  /** How many steps away the states are that are found now. */
  private level = 0
  /** All that is so many steps away has been found. */
  private isLevelDone = false
  /** By number of steps, how many states are so far away. */
  private readonly sizes: number[] = []
  private isPaused = false
  /** What was counted before the shards began to count. */
  private before: Pick<Levels, 'generated' | 'unchanged' | 'ends' | 'handlerRuns'> = {
    generated: 0,
    unchanged: 0,
    ends: 0,
    handlerRuns: 0,
  }
  private readonly first: Shard
  private readonly shards: Rounds
  /** What shards last said of this level. */
  private candidates: { readonly violations: readonly Candidate[]; readonly reached: readonly Candidate[] } =
    {
      violations: [],
      reached: [],
    }

  /**
   * @param expected the properties that are declared to be violated
   * @param first the shard of this thread
   */
  constructor(bounds: VerifyBounds, expected: ReadonlySet<string>, first: Shard) {
    this.first = first
    this.shards = new Rounds(first.visited)
    this.bounds = bounds
    this.expected = expected
  }

  get progress(): VerifyProgress {
    const { generated, unchanged, states, queued, depth, bytes, sizes } = this
    return { generated, unchanged, states, queued, depth, bytes, walks: null, levels: sizes }
  }

  /** What has been found out before the depth that is being expanded. */
  private get known(): Known {
    return { shown: namesOf(this.violations), reached: namesOf(this.reached) }
  }

  /** Ends the search after this round. */
  stop(reason: 'time' | 'stopped'): void {
    this.exhausted ??= reason
  }

  /** Interrupts the search after this round; it goes on with the next call of `rounds`. */
  pause(): void {
    this.isPaused = true
  }

  /** Yields what each shard is to do, and takes what came of it, until the search is over; false if it is only paused. */
  *rounds(): Course<boolean> {
    this.isPaused = false
    for (;;) {
      if ((this.isLevelDone && this.isOver()) || this.exhausted !== null) {
        const { unsound, gaps } = yield* this.shards.audit(this.exhausted !== null)
        this.unsound = unsound
        for (const gap of gaps) this.gaps.add(gap)
        return true
      }
      if (this.isPaused) return false
      const turn = this.isLevelDone ? { ...this.known, levelStart: this.first.visited.taken } : null
      if (this.isLevelDone) this.level++
      this.isLevelDone = false
      this.add(yield* this.shards.expand(turn, this.pace))
      if (!this.isLevelDone && isOutOfMemory(this.bounds, this.bytes)) this.exhausted ??= 'memory'
    }
  }

  /** Lets so many others join a search that is paused, and that the first shard has had to itself. */
  invite(others: number, memory: SharedMemory): readonly Invitation[] {
    const count = 1 + others
    const table = this.shards.share(count, memory)
    const turn = { ...this.known, levelStart: this.first.visited.levelStart }
    this.first.count = count
    return Array.from({ length: others }, (_, other) => ({ index: other + 1, count, table, turn }))
  }

  /** What the shards hold, from which a search can go on. */
  *part(): Course<ShardPart> {
    const replies = yield* this.shards.tell(() => ({ part: true }))
    this.add(replies)
    return { ...columnsOf(this.first.visited), waiting: replies.map(({ part }) => part!), ...this.candidates }
  }

  /** What is violated; of a search that has ended early, also what was found of the depth that it was at. */
  findings(): readonly Finding[] {
    if (!this.isLevelDone) this.conclude()
    return this.violations
  }

  /** All that is counted and found, to go on from later. */
  save(): SavedLevels {
    const { generated, unchanged, states, queued, ends, handlerRuns, depth, level, isLevelDone } = this
    const [violations, reached] = [[...this.violations], [...this.reached]]
    const levels = [...this.sizes]
    const { local } = this.first.system
    return {
      violations,
      reached,
      generated,
      unchanged,
      states,
      queued,
      ends,
      handlerRuns,
      depth,
      level,
      isLevelDone,
      levels,
      layouts: { locals: [...local.locals.layouts.all], envelopes: [...local.envelopes.layouts.all] },
      gaps: [...new Set([...this.gaps, ...this.first.audit.gaps])],
    }
  }

  /** Goes on from there, with a first shard that begins to count anew. */
  restore(saved: SavedLevels, parts: readonly ShardPart[]): void {
    this.violations.splice(0, this.violations.length, ...saved.violations)
    this.reached.splice(0, this.reached.length, ...saved.reached)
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
    this.sizes.splice(0, this.sizes.length, ...saved.levels)
    this.before = { generated, unchanged, ends, handlerRuns }
    this.generated = generated
    this.unchanged = unchanged
    this.states = states
    this.queued = queued
    this.ends = ends
    this.handlerRuns = handlerRuns
    this.depth = depth
    this.level = level
    this.isLevelDone = isLevelDone
    for (const gap of saved.gaps ?? []) this.gaps.add(gap)
    this.gaps.add('resumed')
    if (saved.layouts !== undefined) this.first.audit.importLayouts(saved.layouts)
    this.first.restore(parts, this.known)
  }

  /** Counts, and concludes the depth as soon as all that is so many steps away has been found. */
  private add(replies: readonly Reply[]): void {
    const sum = (part: (reply: Reply) => number) => replies.reduce((all, reply) => all + part(reply), 0)
    const { before } = this
    this.generated = before.generated + sum(({ generated }) => generated)
    this.unchanged = before.unchanged === null ? null : before.unchanged + sum(({ unchanged }) => unchanged)
    this.states = sum(({ states }) => states)
    this.queued = sum(({ waiting, next }) => waiting + next)
    this.ends = before.ends + sum(({ ends }) => ends)
    this.bytes = this.first.visited.bytes + sum(({ bytes }) => bytes)
    this.handlerRuns = before.handlerRuns + sum(({ handlerRuns }) => handlerRuns)
    if (replies.some(({ next }) => next > 0)) this.depth = this.level
    this.candidates = {
      violations: replies.flatMap(({ violations }) => violations),
      reached: replies.flatMap(({ reached }) => reached),
    }
    if (this.isLevelDone || replies.some(({ waiting }) => waiting > 0)) return
    this.isLevelDone = true
    if (this.queued > 0) this.sizes.push(this.queued)
    this.conclude()
  }

  /** What this depth has shown. */
  private conclude(): void {
    const { violations, reached } = this.candidates
    for (const [candidates, findings] of [
      [best(violations), this.violations],
      [best(reached), this.reached],
    ] as const)
      for (const candidate of candidates) {
        const { property, message, stack } = candidate
        const states = this.first.wayTo(candidate)
        const depth = states.length - 1
        findings.push({ property, message, depth, states, ...(stack !== undefined && { stack }) })
      }
  }

  /** Whether all has been seen, or enough, or a bound is reached. */
  private isOver(): boolean {
    const isAll = this.queued === 0 || isEnough(this.violations, this.expected)
    if (isAll) this.exhausted = null
    else this.checkBounds()
    return isAll || this.exhausted !== null
  }

  private checkBounds(): void {
    const { depth, states } = this.bounds
    if (depth !== undefined && this.depth >= depth) this.exhausted ??= 'depth'
    else if (states !== undefined && this.states >= states) this.exhausted ??= 'states'
    else if (isOutOfMemory(this.bounds, this.bytes)) this.exhausted ??= 'memory'
  }
}

/** Of each property, that which is told of. */
function best(candidates: readonly Candidate[]): readonly Candidate[] {
  const told = new Map<string, Candidate>()
  for (const candidate of candidates) {
    const other = told.get(candidate.property)
    if (other === undefined || isBefore(candidate, other)) told.set(candidate.property, candidate)
  }
  return [...told.values()].sort((a, b) => (a.property < b.property ? -1 : 1))
}

function namesOf(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ property }) => property)
}
