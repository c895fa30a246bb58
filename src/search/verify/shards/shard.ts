import { sumBy } from '../../../simulator/data/collections.ts'
import { DiagnosticSet } from '../../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { listTimerUses } from '../advice/idle-timers.ts'
import { Audit, type LayoutBatch } from '../audit/audit.ts'
import { hasReorderedInputs } from '../audit/log-orders.ts'
import type { Fingerprint } from '../order/fingerprints.ts'
import { Frontier, type FrontierReader } from '../order/frontier.ts'
import { sumBytes } from '../order/growing-ints.ts'
import { CheckedModel, deadlock } from '../states/checked-model.ts'
import { Lookahead, statesPerBatch } from '../states/lookahead.ts'
import type { NextState, SuccessorVisitor } from '../states/next-state.ts'
import {
  type SuccessorBatch,
  successorStride,
  successorVectorOffset,
} from '../states/successor-batch.ts'
import type {
  Reductions,
  SearchReductions,
  SearchSetup,
  TransitionSystem,
} from '../states/transition-system.ts'
import { notePendingCalls } from '../unanswered-calls.ts'
import { listVacuityWarnings } from '../warnings.ts'
import { SearchPosition } from './findings.ts'
import { type WorkBatch, WorkSharing } from './portable-states.ts'
import type {
  CandidateFinding,
  JoinRequest,
  KnownFindings,
  LevelStart,
  ShardCommand,
  ShardReply,
} from './protocol.ts'
import { exportQueue, importQueues } from './queue-snapshot.ts'
import { importSnapshots, type SearchSnapshot } from './search-snapshot.ts'
import { StateChecker } from './state-checker.ts'
import { rehashPart, roundEndedIndex, type SharedMemory, type VisitedTable } from './table.ts'
import { VisitedSet } from './visited.ts'

/** Skipping commuting steps saves no time at depths with fewer states. */
const prunedLevelSizeMin = 4096

/**
 * One thread's share of a breadth-first search. It expands the states that it was the first to
 * insert into the shared table. Vectors (encoded states) hold thread-local ids, so they stay on
 * their thread unless another shard runs out of work.
 */
export class Shard implements SuccessorVisitor {
  readonly model: CheckedModel
  private readonly scenario: Scenario
  readonly system: TransitionSystem
  /** Checks afterwards that merging states was valid. */
  readonly audit: Audit
  readonly visited = new VisitedSet()
  /** Called for every new state. The vector is reused after the call. */
  visit: ((vector: Int32Array) => void) | null = null
  /** The number of shards. */
  shardCount = 1

  private readonly diagnostics = new DiagnosticSet()
  private index = 0
  /** The `sleep` reduction, or false if it cannot be used. */
  private readonly sleep: boolean | undefined
  /** Whether commuting steps are skipped at this depth. */
  private prunes = false
  /** Predicts the hashes of successors without building them. */
  private readonly lookahead: Lookahead
  /** Whether states can be expanded in batches. */
  private readonly canBatch: boolean
  /** The outstanding coverage goals that a handler reaches by calling `ctx.note`. */
  private unreachedLabels: readonly string[]
  private readonly workSharing: WorkSharing
  private readonly position: SearchPosition
  private readonly checker: StateChecker
  private generated = 0
  private unchanged = 0
  /** The number of terminal states. */
  private ends = 0
  private readonly spareChunks: Int32Array[] = []
  private current = new Frontier(this.spareChunks)
  private next = new Frontier(this.spareChunks)
  private reader: FrontierReader
  /** The number of states of the current level that have not been expanded. */
  private waiting = 0
  private successorCount = 0
  private isTableFull = false

  constructor(setup: SearchSetup, reductions: SearchReductions = {}) {
    const { scenario, bounds } = setup
    this.scenario = scenario
    this.model = this.diagnostics.collect(() => new CheckedModel(setup, reductions))
    this.system = this.model.system
    this.audit = new Audit(this.model)
    this.unreachedLabels = this.model.labels
    this.position = new SearchPosition(this.visited)
    this.checker = new StateChecker(this.model, this.position)
    const { symmetry, within } = this.model
    this.lookahead = new Lookahead(this.system, symmetry)
    // Only a successor's vector shows whether it is within the user's constraint. In a synchronous
    // system, messages block the timers of other nodes.
    this.canBatch = within === null && !bounds.synchronous
    // Symmetry changes the order of the nodes. On a connection, a sender's step may lose data that
    // is in flight.
    const canPrune = this.canBatch && symmetry === null && bounds.breaks === undefined
    this.sleep = canPrune && reductions.sleep
    this.workSharing = new WorkSharing(this.system)
    this.reader = this.current.createReader()
  }

  /** Visits the initial states. */
  begin(): void {
    this.diagnostics.collect(() => this.system.visitInitial(this))
  }

  /** Resumes from a checkpoint. */
  restore(parts: readonly SearchSnapshot[], known: KnownFindings): void {
    const { visited, current, next } = this
    const { waiting, violations, reached } = importSnapshots(parts, visited)
    this.setKnown(known)
    this.checker.violations.restore(violations)
    this.checker.reached.restore(reached)
    importQueues(waiting, this.system, { current, next }, visited)
    this.waiting = current.size
  }

  /** Joins a search that another shard has begun. */
  join({ index, count, table, level, hasCanonicalLogs }: JoinRequest, memory: SharedMemory): void {
    this.system.local.locals.logLayouts.isCanonical = hasCanonicalLogs
    this.index = index
    this.shardCount = count
    this.visited.share(table, memory)
    this.startLevel(level)
  }

  /** Whether other shards may join. A note's first occurrence depends on the order of expansion. */
  get isShareable(): boolean {
    return this.unreachedLabels.length === 0 && !hasReorderedInputs(this.system.local)
  }

  /**
   * Carries out the coordinator's command for one round. `give` and `take` move queued states
   * between shards, `expand` limits the states to expand and `allowance` the ids to allocate, and
   * `part` asks for the queued states, for a checkpoint.
   */
  execute({
    rehashInto,
    level,
    give,
    take,
    expand,
    allowance,
    part,
    audit,
  }: ShardCommand): ShardReply {
    if (rehashInto !== null) this.rehash(rehashInto)
    if (level !== null) this.startLevel(level)
    if (take !== null) this.unpackBatch(take)
    this.visited.allowance = allowance
    this.isTableFull = false
    if (expand > 0 && this.waiting > 0) this.diagnostics.collect(() => this.expand(expand))
    return {
      audit: audit === null ? null : this.runAudit(audit),
      batch: give === null ? null : this.packBatch(give.count, give.to),
      isTableFull: this.isTableFull,
      waiting: this.waiting,
      next: this.next.size,
      generated: this.generated,
      unchanged: this.unchanged,
      states: this.visited.size,
      ends: this.ends,
      bytes: this.bytes,
      handlerRuns: this.system.local.runner.runs,
      violations: [...this.checker.violations.candidates.values()],
      reached: [...this.checker.reached.candidates.values()],
      part: part
        ? exportQueue(this.system, this.reader.unreadRecords, this.next.records, this.visited)
        : null,
    }
  }

  /** The reductions in use. */
  get reductions(): readonly (keyof Reductions)[] {
    const { reductions } = this.model
    return this.sleep ? [...reductions, 'sleep'] : reductions
  }

  /** Memory use in bytes, partly estimated, without the visited table. */
  get bytes(): number {
    const { model, current, next, lookahead } = this
    const spareBytes = sumBy(this.spareChunks, ({ byteLength }) => byteLength)
    return spareBytes + sumBytes([model, current, next, lookahead])
  }

  /** Returns the states from an initial state to a finding of any shard at this depth. */
  traceTo({ property, parent, high, low }: CandidateFinding): readonly Fingerprint[] {
    const { model, visited } = this
    // The state's parent may have changed since it was checked.
    const isStateProperty = [...model.invariants, ...model.reachTargets].some(
      ({ name }) => name === property,
    )
    const id = isStateProperty ? visited.find(high, low) : -1
    const states: Fingerprint[] = property === deadlock ? [] : [{ high, low }]
    for (
      let ancestor = id < visited.levelStart ? parent : visited.getParent(id);
      ancestor >= 0;
      ancestor = visited.getParent(ancestor)
    )
      states.push({ high: visited.getHigh(ancestor), low: visited.getLow(ancestor) })
    return states.reverse()
  }

  /** Called by the transition system for `steps` self-loops of the state being expanded. */
  stayed(steps: number): void {
    this.generated += steps
    this.unchanged += steps
  }

  /** Called by the transition system for each successor. */
  found(next: NextState): void {
    const { model, system, reader, position, visited } = this
    model.fingerprint(next)
    const keyHigh = model.high
    const keyLow = model.low
    position.keyHigh = keyHigh
    position.keyLow = keyLow
    const { parent } = position
    this.generated++
    if (next.high !== reader.high || next.low !== reader.low) this.successorCount++
    else this.unchanged++
    if (system.violations.length > 0)
      for (const { property, message, stack } of system.violations)
        this.checker.violations.record(property, position, message, stack)
    if (this.unreachedLabels.length > 0) this.checkLabels()
    const knownId = visited.find(keyHigh, keyLow)
    if (knownId < 0) this.addNewState(next, parent < 0 ? -1 : system.action.node)
    else if (knownId >= visited.levelStart) visited.updateParent(knownId, parent)
  }

  /** Checks and enqueues a new state. */
  private addNewState(state: NextState, changedNode: number): void {
    const { next, position } = this
    // Room is reserved for one outcome of each step, since their number is not known beforehand.
    this.isTableFull ||= !this.visited.makeRoom(1)
    if (this.isTableFull) return
    const { length } = state
    const offset = next.reserve(length)
    const { lastChunk } = next
    state.writeTo(lastChunk, offset)
    if (!this.checker.checkState(lastChunk, changedNode, offset)) return
    const id = this.visited.add(position.keyHigh, position.keyLow, position.parent)
    if (id < 0) return
    next.commit(length, id, state.high, state.low)
    this.visit?.(lastChunk.subarray(offset, offset + length))
  }

  private runAudit(batches: readonly LayoutBatch[]): ShardReply['audit'] {
    for (const batch of batches) this.audit.importLayouts(batch)
    return {
      unsound: this.audit.run(),
      gaps: this.audit.gaps,
      layouts: this.audit.exportLayouts(),
      diagnostics: this.diagnostics.list(),
      timerUses: listTimerUses(this.system.local, this.scenario.verify!),
      vacuityWarnings: listVacuityWarnings(this.scenario, this.system),
    }
  }

  private rehash(table: VisitedTable): void {
    const { visited } = this
    rehashPart(visited.table, table, visited.allocated, this.index, this.shardCount)
    visited.table = table
  }

  private packBatch(count: number, to: number): WorkBatch {
    this.waiting -= count
    return this.workSharing.pack(this.reader.splitOff(count, this.system.length), this.index, to)
  }

  private unpackBatch(batch: WorkBatch): void {
    const { size } = this.current
    this.workSharing.unpack(batch, this.current)
    this.waiting += this.current.size - size
  }

  private startLevel(startLevel: LevelStart): void {
    this.setKnown(startLevel)
    this.checker.violations.candidates.clear()
    this.checker.reached.candidates.clear()
    this.current = this.next
    this.next = new Frontier(this.spareChunks)
    this.waiting = this.current.size
    this.reader = this.current.createReader()
    this.visited.startLevel(startLevel.levelStart)
  }

  private setKnown(known: KnownFindings): void {
    this.checker.violations.earlier = new Set(known.violated)
    this.checker.reached.earlier = new Set(known.reached)
    this.prunes = this.sleep ?? known.levelSize >= prunedLevelSizeMin
    this.unreachedLabels = this.unreachedLabels.filter((label) => !known.reached.includes(label))
  }

  /**
   * Expands up to `count` states. Stops early when another shard ends the round, so that none idles
   * for long.
   */
  private expand(count: number): void {
    const { system, visited } = this
    // For the watchdog: `[work done, running node or -1]`.
    const { progressCounters } = system.local.runner
    // The flags that the threads share; `null` with one thread.
    const { signals } = visited.table
    const isBatched = this.canBatch && this.unreachedLabels.length === 0
    for (let remaining = Math.min(count, this.waiting); remaining > 0;) {
      const countMax = isBatched ? Math.min(remaining, statesPerBatch) : 1
      this.isTableFull = !visited.makeRoom(countMax * system.getStepsMax())
      if (this.isTableFull) break
      const { generated, unchanged } = this
      const expandedCount = this.reader.countContiguous(countMax)
      if (isBatched) this.expandBatch(expandedCount)
      else this.expandNext()
      if (this.isTableFull) {
        // These states are expanded again in a larger table, which changes nothing but the counts.
        Object.assign(this, { generated, unchanged })
        break
      }
      this.reader.skip(expandedCount)
      remaining -= expandedCount
      this.waiting -= expandedCount
      if (progressCounters !== null) {
        progressCounters[0]! += expandedCount
        progressCounters[1] = -1
      }
      if (signals !== null && signals[roundEndedIndex] === 1) break
    }
    if (signals !== null) signals[roundEndedIndex] = 1
  }

  private expandNext(): void {
    const { reader } = this
    reader.seek(reader.nextStart)
    this.beginExpansion()
    const { chunk, start, high, low } = reader
    if (this.unreachedLabels.length > 0) this.system.expand(chunk, start, high, low, this)
    else this.system.expandByNode(chunk, start, high, low, this)
    this.finishExpansion(this.successorCount)
  }

  /** Starts expanding the reader's current state. */
  private beginExpansion(): void {
    this.position.parent = this.reader.index
    this.successorCount = 0
  }

  /** Expands the next `count` states, which must be contiguous. */
  private expandBatch(count: number): void {
    const { reader, lookahead, visited, system, next } = this
    const { chunk, nextStart: first, stride } = reader
    const { batch } = lookahead
    lookahead.predict(chunk, first, stride, count, this.prunes ? visited : null)
    this.generated += batch.end / successorStride + lookahead.selfLoops
    if (!this.sleep) this.generated += lookahead.skipped
    this.unchanged += lookahead.selfLoops
    visited.prefetch(batch)
    visited.addAll(batch, chunk)
    if (batch.end > 0) {
      next.addAll(batch, chunk, system.length)
      lookahead.applySteps(next.lastChunk)
      this.checker.checkBatch(batch, next.lastChunk)
      if (this.visit !== null) this.visitBatch(batch, this.visit)
    }
    this.finishBatch(count)
  }

  /**
   * Takes the batch's steps whose results could not be predicted, and handles its terminal states.
   */
  private finishBatch(count: number): void {
    const { reader, system } = this
    const { chunk, nextStart: first, stride } = reader
    const { successorCounts, unpredicted } = this.lookahead
    for (let offset = 0; offset < unpredicted.length; offset += 2) {
      const state = unpredicted.items[offset + 1]!
      reader.seek(first + state * stride)
      this.beginExpansion()
      system.takeFrom(
        chunk,
        reader.start,
        reader.high,
        reader.low,
        unpredicted.items[offset]!,
        this,
      )
      successorCounts[state]! += this.successorCount
    }
    for (let state = 0; state < count; state++) {
      if (successorCounts[state]! > 0 && this.model.mayEnd === null) continue
      reader.seek(first + state * stride)
      this.beginExpansion()
      this.finishExpansion(successorCounts[state]!)
    }
  }

  private visitBatch({ items, end }: SuccessorBatch, visit: (vector: Int32Array) => void): void {
    const { lastChunk } = this.next
    for (let at = 0; at < end; at += successorStride) {
      const offset = items[at + successorVectorOffset]!
      visit(lastChunk.subarray(offset, offset + this.system.length))
    }
  }

  /** Counts the reader's current state if it is terminal, and checks it for a deadlock. */
  private finishExpansion(successorCount: number): void {
    if (this.isTableFull) return
    const { chunk, start, index } = this.reader
    if (successorCount === 0) {
      this.ends++
      notePendingCalls(this.system, chunk, start)
    }
    if (this.checker.violations.earlier.has(deadlock)) return
    const message = this.model.checkDeadlock(chunk, start)
    if (message === null) return
    this.position.moveToState(index)
    this.checker.violations.record(deadlock, this.position, message)
  }

  private checkLabels(): void {
    for (const label of this.unreachedLabels)
      if (!this.checker.reached.candidates.has(label) && this.system.hasNoted(label))
        this.checker.reached.record(label, this.position)
  }
}
