import type { Scenario } from '../../simulation/scenario.ts'
import type { VerifyBounds } from '../../simulation/verify-bounds.ts'
import { Audit, type LayoutBatch } from '../audit/audit.ts'
import type { Fingerprint } from '../order/fingerprints.ts'
import { Frontier, type FrontierReader } from '../order/frontier.ts'
import { SleepSets } from '../reduction/sleep-sets.ts'
import { deadlock, JudgedSystem } from '../states/judged-system.ts'
import { Lookahead, statesTogether } from '../states/lookahead.ts'
import type { NextState, Successors } from '../states/next-state.ts'
import { type Prospects, prospectLength, prospectPlaceAt } from '../states/prospects.ts'
import type { Reductions, SearchReductions, TransitionSystem } from '../states/transition-system.ts'
import type { Candidate, Command, Invitation, Known, Reply, Turn } from './exchange.ts'
import { Findings } from './findings.ts'
import { type Gift, Gifts } from './gifts.ts'
import { Judging } from './judging.ts'
import { Position } from './position.ts'
import { restored, type ShardPart } from './shard-part.ts'
import { endedAt, moveShare, type SharedMemory, type Table } from './table.ts'
import { Visited } from './visited.ts'
import { takeWaiting, tellWaiting } from './waiting.ts'

/**
 * One thread's part of a breadth-first search: it expands the states that it was the first to enter into the table. So
 * vectors, whose numbers mean something in one thread only, stay where they are, unless another shard has run out of work.
 */
export class Shard implements Successors {
  readonly judged: JudgedSystem
  readonly system: TransitionSystem
  readonly audit: Audit
  readonly visited = new Visited()
  /** Told of every state that is visited; the vector is only lent. */
  visit: ((vector: Int32Array) => void) | null = null
  /** How many shards there are. */
  count = 1

  private index = 0
  private readonly sleep: SleepSets | null
  /** The order of steps decides what sleeps, which states are among so many, and where a label is noted first. */
  private readonly keepsOrder: boolean
  private readonly lookahead: Lookahead
  /** Many states are expanded together, in an order that makes no difference. */
  private readonly looksAhead: boolean
  private labels: readonly string[]
  private readonly gifts: Gifts
  private readonly findings = new Findings()
  private readonly position: Position
  private readonly judging: Judging
  private generated = 0
  private unchanged = 0
  private ends = 0
  private readonly spare: Int32Array[] = []
  private current = new Frontier(this.spare)
  private next = new Frontier(this.spare)
  private reader: FrontierReader
  private waiting = 0
  private successors = 0
  private isCramped = false

  constructor(
    scenario: Scenario,
    bounds: VerifyBounds,
    operations: Readonly<Record<string, readonly unknown[]>>,
    reductions: SearchReductions = {},
  ) {
    this.judged = new JudgedSystem(scenario, bounds, operations, reductions)
    this.system = this.judged.system
    this.audit = new Audit(this.judged)
    this.labels = this.judged.labels
    this.position = new Position(this.visited)
    this.judging = new Judging(this.judged, this.findings, this.position)
    // Within a condition, the other order of two steps may lead outside; in a synchronous system, messages hinder timers,
    // and with a clock, timers hinder time; what is on its way over a connection may be lost by a step of its sender.
    const maySleep =
      this.judged.within === null && !bounds.synchronous && (bounds.clock ?? bounds.breaks) === undefined
    this.sleep = maySleep && reductions.sleep ? new SleepSets(this.system, this.judged.symmetry) : null
    const { symmetry, within } = this.judged
    this.lookahead = new Lookahead(this.system)
    this.keepsOrder = this.sleep !== null || bounds.states !== undefined
    this.looksAhead = this.system.isForeseeable && !this.keepsOrder && symmetry === null && within === null
    this.gifts = new Gifts(this.system)
    this.reader = this.current.reader()
  }

  /** Finds the first states. */
  begin(): void {
    this.system.initial(this)
  }

  /** Goes on where the search was when it was parted, with what was known by then. */
  restore(parts: readonly ShardPart[], known: Known): void {
    const { visited, current, next } = this
    const { waiting, violations, reached } = restored(parts, visited)
    this.learn(known)
    this.findings.restore(violations, reached)
    takeWaiting(waiting, this.system, { current, next }, visited, this.sleep)
    this.waiting = current.size
  }

  /** Takes part in a search that another has begun. */
  join({ index, count, table, turn }: Invitation, memory: SharedMemory): void {
    this.index = index
    this.count = count
    this.visited.share(table, memory)
    this.turn(turn)
  }

  /**
   * Whether others may join. Every step to a state has a say in what sleeps there, and where a label is noted first
   * depends on the order of states.
   */
  get isShareable(): boolean {
    return this.sleep === null && this.labels.length === 0
  }

  obey({ move, turn, give, take, expand, allowance, part, audit }: Command): Reply {
    if (move !== null) this.move(move)
    if (turn !== null) this.turn(turn)
    if (take !== null) this.take(take)
    this.visited.allowance = allowance
    this.isCramped = false
    if (expand > 0 && this.waiting > 0) this.expand(expand)
    return {
      audit: audit === null ? null : this.runAudit(audit),
      gift: give === null ? null : this.give(give.count, give.to),
      isCramped: this.isCramped,
      waiting: this.waiting,
      next: this.next.size,
      generated: this.generated,
      unchanged: this.unchanged,
      states: this.visited.size,
      ends: this.ends,
      bytes: this.bytes,
      handlerRuns: this.system.local.runner.runs,
      violations: [...this.findings.violations.values()],
      reached: [...this.findings.reached.values()],
      part: part
        ? tellWaiting(this.system, this.reader.rest, this.next.records, this.visited, this.sleep)
        : null,
    }
  }

  /** Which reductions are made. */
  get reductions(): readonly (keyof Reductions)[] {
    const { reductions } = this.judged
    return this.sleep === null ? reductions : [...reductions, 'sleep']
  }

  /** How much memory the shard takes beside the table, bytes, in part estimated. */
  get bytes(): number {
    const { judged, current, next, sleep } = this
    const parts = [judged, current, next, sleep]
    const spare = this.spare.reduce((sum, { byteLength }) => sum + byteLength, 0)
    return parts.reduce((sum, part) => sum + (part?.bytes ?? 0), spare)
  }

  /** The states on the way to what any shard has found in this depth, from the first on. */
  wayTo({ property, parent, high, low }: Candidate): readonly Fingerprint[] {
    const { judged, visited } = this
    // A state may have got another parent since it was judged.
    const isOfState = [...judged.always, ...judged.situations].some(({ name }) => name === property)
    const number = isOfState ? visited.find(high, low) : -1
    const states: Fingerprint[] = property === deadlock ? [] : [{ high, low }]
    for (
      let at = number < visited.levelStart ? parent : visited.parentOf(number);
      at >= 0;
      at = visited.parentOf(at)
    )
      states.push({ high: visited.highOf(at), low: visited.lowOf(at) })
    return states.reverse()
  }

  stayed(steps: number): void {
    this.generated += steps
    this.unchanged += steps
    if (this.labels.length > 0) this.checkLabels(this.reader.high, this.reader.low)
  }

  found(next: NextState): void {
    const { judged, system, reader, position, visited } = this
    judged.fingerprint(next)
    const keyHigh = judged.high
    const keyLow = judged.low
    position.keyHigh = keyHigh
    position.keyLow = keyLow
    const { parent } = position
    if (parent < 0) visited.makeRoom(1)
    this.generated++
    if (next.high !== reader.high || next.low !== reader.low) {
      this.successors++
      if (parent >= 0) this.sleep?.take(system.action, next)
    } else this.unchanged++
    if (system.breaches.length > 0)
      for (const { property, message, stack } of system.breaches)
        this.findings.violated(property, position, message, stack)
    if (this.labels.length > 0) this.checkLabels(keyHigh, keyLow)
    const known = visited.find(keyHigh, keyLow)
    if (known < 0) this.receive(next, parent < 0 ? -1 : system.action.node)
    else if (known >= visited.levelStart) {
      this.sleep?.foundAgain(known, this.renaming)
      visited.meet(known, parent)
    }
  }

  /** The search has come to a new state, by a change of a node. */
  private receive(state: NextState, changed: number): void {
    const { next, position } = this
    const { length } = state
    const at = next.makeRoom(length)
    const { last } = next
    state.writeTo(last, at)
    if (!this.judging.admits(last, changed, at)) return
    const number = this.visited.add(position.keyHigh, position.keyLow, position.parent)
    if (number < 0) return
    next.keep(length, number, state.high, state.low)
    this.sleep?.found(this.renaming)
    this.visit?.(last.subarray(at, at + length))
  }

  /** What is its own name under `Symmetry` of the state that is looked at. */
  private get renaming(): number {
    return this.judged.symmetry?.renaming ?? -1
  }

  private runAudit(batches: readonly LayoutBatch[]): Reply['audit'] {
    for (const batch of batches) this.audit.importLayouts(batch)
    return { unsound: this.audit.run(), gaps: this.audit.gaps, layouts: this.audit.exportLayouts() }
  }

  private move(table: Table): void {
    const { visited } = this
    moveShare(visited.table, table, visited.taken, this.index, this.count)
    visited.table = table
  }

  private give(count: number, to: number): Gift {
    this.waiting -= count
    return this.gifts.wrap(this.reader.splitOff(count, this.system.length), this.index, to)
  }

  private take(gift: Gift): void {
    const { size } = this.current
    this.gifts.unwrap(gift, this.current)
    this.waiting += this.current.size - size
  }

  /** The states found become those to be expanded. */
  private turn(turn: Turn): void {
    this.learn(turn)
    this.findings.turn()
    this.current = this.next
    this.next = new Frontier(this.spare)
    this.waiting = this.current.size
    this.reader = this.current.reader()
    this.visited.turn(turn.levelStart)
    this.sleep?.turn(turn.levelStart)
  }

  private learn(known: Known): void {
    this.findings.learn(known)
    this.labels = this.labels.filter((label) => !this.findings.isKnown(label))
  }

  /** Expands so many states, unless another shard ends the round before: nobody is to wait long for another. */
  private expand(count: number): void {
    const { system, visited } = this
    const { vitals } = system.local.runner
    const { signals } = visited.table
    const isTogether = this.looksAhead && this.labels.length === 0
    for (let left = Math.min(count, this.waiting); left > 0; ) {
      const most = isTogether ? Math.min(left, statesTogether) : 1
      this.isCramped = !visited.makeRoom(most * system.mostSteps())
      if (this.isCramped) break
      const now = isTogether ? this.expandTogether(most) : this.expandNext()
      left -= now
      this.waiting -= now
      if (vitals !== null) {
        vitals[0]! += now
        vitals[1] = -1
      }
      if (signals !== null && signals[endedAt] === 1) break
    }
    if (signals !== null) signals[endedAt] = 1
  }

  /** Expands the next state; how many that were. */
  private expandNext(): number {
    const { reader, sleep } = this
    reader.advance()
    this.enter()
    sleep?.enter(reader.index, reader.chunk, reader.start)
    const { chunk, start, high, low } = reader
    if (this.keepsOrder || this.labels.length > 0) this.system.expand(chunk, start, high, low, this, sleep)
    else this.system.expandByNode(chunk, start, high, low, this)
    if (this.successors === 0 && (sleep === null || sleep.sleeping === 0)) this.end()
    return 1
  }

  /** Begins to expand the state that `reader` shows. */
  private enter(): void {
    this.position.parent = this.reader.index
    this.successors = 0
  }

  /** Expands some of the next states together; how many that were. */
  private expandTogether(most: number): number {
    const { reader, lookahead, visited, system, next } = this
    const count = reader.ahead(most)
    const { chunk, following: first, distance } = reader
    const { prospects } = lookahead
    lookahead.look(chunk, first, distance, count)
    this.generated += prospects.end / prospectLength + lookahead.idle
    this.unchanged += lookahead.idle
    visited.prefetch(prospects)
    visited.addAll(prospects, chunk)
    if (prospects.end > 0) {
      next.addAll(prospects, chunk, system.length)
      lookahead.take(next.last)
      this.judging.judgeAll(prospects, next.last)
      if (this.visit !== null) this.showAll(prospects, this.visit)
    }
    this.finish(count)
    reader.skip(count)
    return count
  }

  /** Of so many states that were looked at together, takes the steps that were not foreseen, and finds the ends. */
  private finish(count: number): void {
    const { reader, system } = this
    const { chunk, following: first, distance } = reader
    const { moves, unforeseen } = this.lookahead
    for (let at = 0; at < unforeseen.length; at += 2) {
      const state = unforeseen.items[at + 1]!
      reader.show(first + state * distance)
      this.enter()
      system.takeFrom(chunk, reader.start, reader.high, reader.low, unforeseen.items[at]!, this)
      moves[state]! += this.successors
    }
    for (let state = 0; state < count; state++) {
      if (moves[state]! > 0) continue
      reader.show(first + state * distance)
      this.enter()
      this.end()
    }
  }

  private showAll({ items, end }: Prospects, visit: (vector: Int32Array) => void): void {
    const { last } = this.next
    for (let at = 0; at < end; at += prospectLength) {
      const place = items[at + prospectPlaceAt]!
      visit(last.subarray(place, place + this.system.length))
    }
  }

  private end(): void {
    this.ends++
    if (this.findings.isShown(deadlock)) return
    const { chunk, start, length, index } = this.reader
    const message = this.judged.deadlock(chunk, start, length)
    if (message === null) return
    this.position.stayIn(index)
    this.findings.violated(deadlock, this.position, message)
  }

  private checkLabels(high: number, low: number): void {
    for (const label of this.labels)
      if (!this.findings.reached.has(label) && this.system.local.noted.has(label)) {
        this.position.keyHigh = high
        this.position.keyLow = low
        this.findings.reach(label, this.position)
      }
  }
}
