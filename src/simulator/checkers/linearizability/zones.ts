import type { Model } from './model.ts'
import { OPTIONAL, type Timeline } from './timeline.ts'
import { ValueInterner } from './value-interner.ts'

/** The result of the zone algorithm. A timeline is the list of operations on one object. */
type ZoneVerdict =
  | {
      readonly linearizable: true
      /** Returns a linearization as timeline indices. */
      readonly order: () => readonly number[]
    }
  | {
      readonly linearizable: false
      /** Operations that cannot be linearized even if all others may come at any time, or never. */
      readonly conflict: readonly number[]
    }

/** The writer of the initial value. */
const INITIAL_WRITE = -1
const UNWRITTEN = -2
const AMBIGUOUS = -3

/**
 * Decides linearizability of whole-value reads and writes in linear time (Gibbons & Korach 1997,
 * §4), extended to compare-and-set and indeterminate operations. Returns undefined if a search is
 * needed, because a value that was read has several writers or an operation has no `Access`.
 *
 * A write and the reads of its value form a cluster. A compare-and-set chains one cluster to the
 * next, and each chain is a block that no other operation can interleave with. A block's `low` is
 * its earliest return and its `high` its latest invocation; the interval between them is its zone.
 * A can precede B unless low(B) < high(A). Every cycle of such constraints contains a 2-cycle (the
 * block with the lowest `low` and its predecessor), so checking pairs suffices: forward zones (low
 * < high) must not overlap, and no backward zone (high < low) may lie within a forward zone.
 */
export function decideByZones<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
): ZoneVerdict | undefined {
  if (model.access === undefined) return undefined
  const accesses = collectAccesses(timeline, model)
  if (accesses === undefined) return undefined
  const effective = findEffectiveOperations(timeline, accesses)
  if (effective === undefined) return undefined
  if ('conflict' in effective) return effective
  return new Blocks(timeline, accesses, effective.happened).decide()
}

interface Accesses {
  /** The id of the value that each operation read, or −1. */
  readonly read: Int32Array
  /** The id of the value that each operation wrote, or −1. */
  readonly write: Int32Array
  /** The operation that wrote each value, or `INITIAL_WRITE`, `UNWRITTEN` or `AMBIGUOUS`. */
  readonly writerByValue: readonly number[]
}

function collectAccesses<State, Input, Output>(
  { operations, kinds }: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
): Accesses | undefined {
  const count = operations.length
  const values = new ValueInterner()
  const read = new Int32Array(count).fill(-1)
  const write = new Int32Array(count).fill(-1)
  const writerByValue: number[] = [INITIAL_WRITE]
  const internValue = (value: unknown) => {
    const id = values.intern(value)
    if (id === writerByValue.length) writerByValue.push(UNWRITTEN)
    return id
  }
  values.intern(model.initial())
  for (let i = 0; i < count; i++) {
    const { input, output, outcome } = operations[i]!
    if (outcome === 'failed') return undefined
    const access = model.access!(input, (kinds[i]! & OPTIONAL) === 0 ? output : undefined)
    if (access === undefined || access.other !== undefined) return undefined
    if (access.read !== undefined) read[i] = internValue(access.read)
    if (access.write !== undefined) {
      const id = internValue(access.write)
      write[i] = id
      writerByValue[id] = writerByValue[id] === UNWRITTEN ? i : AMBIGUOUS
    } else if (access.read === undefined) return undefined
  }
  return { read, write, writerByValue }
}

/**
 * Finds the operations that definitely took effect: those that returned and, transitively, the
 * writers of values that they read. They are flagged in `happened`. The rest are unobserved and can
 * be ignored.
 */
function findEffectiveOperations(
  { operations, kinds }: Timeline<unknown, unknown>,
  { read, writerByValue }: Accesses,
): { happened: Uint8Array } | { linearizable: false; conflict: number[] } | undefined {
  const happened = new Uint8Array(operations.length)
  let unwritten = -1
  for (let i = 0; i < operations.length; i++) {
    if ((kinds[i]! & OPTIONAL) !== 0) continue
    for (let operation = i; happened[operation] === 0;) {
      happened[operation] = 1
      const value = read[operation]!
      if (value < 0) break
      const writer = writerByValue[value]!
      if (writer === AMBIGUOUS) return undefined
      if (writer === UNWRITTEN && unwritten < 0) unwritten = i
      if (writer < 0) break
      operation = writer
    }
  }
  return unwritten < 0 ? { happened } : { linearizable: false, conflict: [unwritten] }
}

/**
 * The clusters and blocks of a timeline. A cluster's id is the index of its write; the initial
 * value's cluster has the id `operations.length`.
 */
class Blocks {
  private readonly timeline: Timeline<unknown, unknown>
  private readonly read: Int32Array
  private readonly write: Int32Array
  private readonly writerByValue: readonly number[]
  private readonly happened: Uint8Array
  private readonly initialCluster: number
  /**
   * The compare-and-set that ends each cluster, which is also the id of the next cluster, or −1.
   */
  private readonly next: Int32Array
  /** The reads of each cluster as linked lists, in order of invocation. */
  private readonly firstRead: Int32Array
  private readonly lastRead: Int32Array
  private readonly nextRead: Int32Array
  /** The first cluster of the block that a cluster is in, or −1. */
  private readonly blockByCluster: Int32Array
  /**
   * For each block, by its first cluster: the operation that returned first, and the one invoked
   * last; −1 for the initial write.
   */
  private readonly firstReturned: Int32Array
  private readonly lastInvoked: Int32Array

  constructor(
    timeline: Timeline<unknown, unknown>,
    { read, write, writerByValue }: Accesses,
    happened: Uint8Array,
  ) {
    const count = timeline.operations.length
    this.timeline = timeline
    this.read = read
    this.write = write
    this.writerByValue = writerByValue
    this.happened = happened
    this.initialCluster = count
    this.next = createUnset(count + 1)
    this.firstRead = createUnset(count + 1)
    this.lastRead = createUnset(count + 1)
    this.nextRead = createUnset(count)
    this.blockByCluster = createUnset(count + 1)
    this.firstReturned = createUnset(count + 1)
    this.lastInvoked = createUnset(count + 1)
  }

  decide(): ZoneVerdict {
    const conflict = this.fillClusters() ?? this.chainClusters()
    if (conflict !== undefined) return { linearizable: false, conflict }
    return this.orderBlocks()
  }

  private fillClusters(): number[] | undefined {
    const { read, write, happened } = this
    for (let i = 0; i < happened.length; i++) {
      if (happened[i] === 0 || read[i]! < 0) continue
      const cluster = this.getValueCluster(read[i]!)
      if (write[i]! >= 0) {
        const other = this.next[cluster]!
        if (other >= 0) return [other, i, ...this.listEffective()]
        this.next[cluster] = i
      } else if (this.firstRead[cluster]! < 0) this.firstRead[cluster] = this.lastRead[cluster] = i
      else this.lastRead[cluster] = this.nextRead[this.lastRead[cluster]!] = i
    }
    return undefined
  }

  /**
   * Follows the compare-and-sets from each plain write, and checks that the order within the block
   * is possible.
   */
  private chainClusters(): number[] | undefined {
    const { read, write, happened, initialCluster } = this
    let clusterCount = 1
    let chainedCount = 0
    for (let first = initialCluster; first >= 0; first--) {
      if (first < initialCluster && (happened[first] === 0 || write[first]! < 0)) continue
      if (first < initialCluster) clusterCount++
      if (first < initialCluster && read[first]! >= 0) continue
      for (let cluster = first; cluster >= 0; cluster = this.next[cluster]!) {
        chainedCount++
        const conflict = this.addCluster(first, cluster)
        if (conflict !== undefined) return conflict
      }
    }
    // Any unchained clusters form a cycle of compare-and-sets, each reading the previous one's
    // write.
    if (chainedCount < clusterCount)
      return this.listEffective().filter((i) => write[i]! >= 0 && this.blockByCluster[i]! < 0)
    return undefined
  }

  private addCluster(block: number, cluster: number): number[] | undefined {
    this.blockByCluster[cluster] = block
    if (cluster < this.initialCluster) {
      const conflict = this.addOperation(block, cluster, this.lastInvoked[block]!)
      if (conflict !== undefined) return conflict
    }
    const before = this.lastInvoked[block]!
    for (let i = this.firstRead[cluster]!; i >= 0; i = this.nextRead[i]!) {
      const conflict = this.addOperation(block, i, before)
      if (conflict !== undefined) return conflict
    }
    return undefined
  }

  /** Adds an operation to its block. `before` is its last-invoked required predecessor, or −1. */
  private addOperation(block: number, operation: number, before: number): number[] | undefined {
    const { invoked, returned } = this.timeline
    if (before >= 0 && returned[operation]! < invoked[before]!) {
      return [before, operation, ...this.listWritesBetween(before, operation)]
    }
    const firstReturned = this.firstReturned[block]!
    const lastInvoked = this.lastInvoked[block]!
    if (
      block < this.initialCluster &&
      (firstReturned < 0 || returned[operation]! < returned[firstReturned]!)
    )
      this.firstReturned[block] = operation
    if (lastInvoked < 0 || invoked[operation]! > invoked[lastInvoked]!)
      this.lastInvoked[block] = operation
    return undefined
  }

  /** Orders the blocks, or finds two that conflict. */
  private orderBlocks(): ZoneVerdict {
    const { returns, invoked } = this.timeline
    const forward: number[] =
      this.lastInvoked[this.initialCluster]! >= 0 ? [this.initialCluster] : []
    for (const operation of returns) {
      const block = this.getBlock(operation)
      if (this.firstReturned[block] === operation && this.high(block) > this.low(block))
        forward.push(block)
    }
    for (let forwardIndex = 1; forwardIndex < forward.length; forwardIndex++) {
      if (this.low(forward[forwardIndex]!) < this.high(forward[forwardIndex - 1]!))
        return this.reportConflict(forward[forwardIndex - 1]!, forward[forwardIndex]!)
    }
    const blocks: number[] = []
    let forwardIndex = 0
    for (let i = 0; i < invoked.length; i++) {
      if (this.happened[i] === 0) continue
      const block = this.getBlock(i)
      if (
        this.lastInvoked[block] !== i ||
        block === this.initialCluster ||
        this.high(block) > this.low(block)
      )
        continue
      while (forwardIndex < forward.length && this.low(forward[forwardIndex]!) < this.high(block))
        blocks.push(forward[forwardIndex++]!)
      if (forwardIndex > 0 && this.low(block) < this.high(forward[forwardIndex - 1]!))
        return this.reportConflict(forward[forwardIndex - 1]!, block)
      blocks.push(block)
    }
    for (; forwardIndex < forward.length; forwardIndex++) blocks.push(forward[forwardIndex]!)
    return { linearizable: true, order: () => this.toLinearization(blocks) }
  }

  private toLinearization(blocks: readonly number[]): number[] {
    const order: number[] = []
    for (const block of blocks) {
      for (let cluster = block; cluster >= 0; cluster = this.next[cluster]!) {
        if (cluster < this.initialCluster) order.push(cluster)
        for (let i = this.firstRead[cluster]!; i >= 0; i = this.nextRead[i]!) order.push(i)
      }
    }
    return order
  }

  private reportConflict(a: number, b: number): ZoneVerdict {
    const conflict = [a, b].flatMap((block) => {
      const ends = [this.firstReturned[block]!, this.lastInvoked[block]!].filter(
        (operation) => operation >= 0,
      )
      return [
        ...ends,
        ...(block < this.initialCluster ? [block] : []),
        ...this.listWritesBetween(ends[0]!, ends.at(-1)!),
      ]
    })
    return { linearizable: false, conflict: [...new Set(conflict)] }
  }

  /** Returns the writes of the clusters from one operation's to the other's within their block. */
  private listWritesBetween(a: number, b: number): number[] {
    const writes: number[] = []
    const ends = [this.getCluster(a), this.getCluster(b)]
    let endsSeen = 0
    for (
      let cluster = this.blockByCluster[ends[0]!]!;
      cluster >= 0;
      cluster = this.next[cluster]!
    ) {
      const isEnd = cluster === ends[0] || cluster === ends[1]
      if (isEnd) endsSeen++
      if ((isEnd || endsSeen === 1) && cluster < this.initialCluster) writes.push(cluster)
      if (ends[0] === ends[1] && isEnd) break
    }
    return writes
  }

  private listEffective(): number[] {
    return [...this.happened.keys()].filter((i) => this.happened[i] === 1)
  }

  private getValueCluster(value: number): number {
    const writer = this.writerByValue[value]!
    return writer === INITIAL_WRITE ? this.initialCluster : writer
  }

  private getCluster(operation: number): number {
    return this.write[operation]! >= 0 ? operation : this.getValueCluster(this.read[operation]!)
  }

  private getBlock(operation: number): number {
    return this.blockByCluster[this.getCluster(operation)]!
  }

  private low(block: number): number {
    return block === this.initialCluster ? -1 : this.timeline.returned[this.firstReturned[block]!]!
  }

  private high(block: number): number {
    return this.timeline.invoked[this.lastInvoked[block]!]!
  }
}

/** An array of indexes that are all −1, for none. */
function createUnset(length: number): Int32Array {
  return new Int32Array(length).fill(-1)
}
