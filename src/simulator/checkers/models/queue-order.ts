import { partitionPoint, sortBy } from '../../data/collections.ts'
import type { Operation } from '../history.ts'
import type { Settled } from '../linearizability/model.ts'
import { ValueInterner } from '../linearizability/value-interner.ts'
import { PriorityQueue } from '../priority-queue.ts'
import type { QueueInput, QueueOutput } from './queue-operations.ts'

type QueueOperation = Operation<QueueInput, QueueOutput>

/**
 * A value with the intervals of its enqueue and dequeue. If it is never dequeued, that interval is
 * at infinity.
 */
interface Item {
  readonly enqueue: QueueOperation
  readonly dequeue: QueueOperation | undefined
  readonly enqueueStart: number
  readonly enqueueEnd: number
  readonly dequeueStart: number
  readonly dequeueEnd: number
  /**
   * The value that the same drain (a series of ordered dequeues that empties the queue) took just
   * before this one.
   */
  readonly drainPredecessor?: Item
}

const NOT_LINEARIZABLE: Settled<never, never> = { linearizable: false }

/**
 * Decides linearizability in O(n log n) for a queue history with unique values and no indeterminate
 * dequeue; returns undefined for other histories. It is linearizable exactly if (Henzinger, Sezgin
 * & Vafeiadis 2013, §3; Bouajjani, Emmi, Enea & Hamza 2015, §4):
 * - every dequeued value was enqueued, not after its dequeue, and is dequeued only once;
 * - the values have an order that contradicts the real-time order of neither the enqueues nor the
 *   dequeues, nor the order within a drain;
 * - every empty dequeue has a moment at which no value must be in the queue.
 *
 * In an interval order, every cycle of constraints contains a 2-cycle, so a greedy choice of the
 * next value finds the order.
 */
export function decideByOrder(
  operations: readonly QueueOperation[],
): Settled<QueueInput, QueueOutput> | undefined {
  const found = collectItems(operations)
  if (found === undefined || !('items' in found)) return found
  const { items, emptyDequeues } = found
  const emptyPositions = findEmptyMoments(emptyDequeues, items)
  if (emptyPositions === undefined) return NOT_LINEARIZABLE
  const moments = [...new Set(emptyPositions)].sort((a, b) => a - b)
  // Partition the values at the moments when the queue is empty. A value with an operation that
  // returned before such a moment must be enqueued and dequeued before it; the others can come
  // after.
  const segments: Item[][] = Array.from({ length: moments.length + 1 }, () => [])
  const segmentLimits = new Map<Item, number>()
  for (const item of items.toReversed()) {
    const segment = countBelow(moments, Math.min(item.enqueueEnd, item.dequeueEnd))
    const segmentLimit = segmentLimits.get(item) ?? segment
    segments[Math.min(segment, segmentLimit)]!.push(item)
    // The drain's previous value must be dequeued no later than this one.
    if (item.drainPredecessor)
      segmentLimits.set(item.drainPredecessor, Math.min(segment, segmentLimit))
  }
  const ordered: Item[][] = []
  for (const segment of segments) {
    const order = findFifoOrder(segment)
    if (order === undefined) return NOT_LINEARIZABLE
    ordered.push(order)
  }
  return {
    linearizable: true,
    order: () => buildLinearization(ordered, moments, emptyDequeues, emptyPositions),
  }
}

function collectItems(operations: readonly QueueOperation[]) {
  const values = new ValueInterner()
  const enqueues: (QueueOperation | undefined)[] = []
  const dequeues: (QueueOperation | undefined)[] = []
  const emptyDequeues: QueueOperation[] = []
  for (const operation of operations) {
    const { input, output, outcome } = operation
    if (input.f === 'enqueue') {
      // Failed operations appear only with `failures: 'observed'`, and a failed enqueue reveals
      // nothing.
      if (outcome === 'failed') continue
      const value = values.intern(input.value)
      if (enqueues[value] !== undefined) return undefined
      enqueues[value] = operation
    } else if (outcome === 'failed' || (outcome === 'ok' && output === null))
      emptyDequeues.push(operation)
    else if (outcome === 'indeterminate' || output === undefined) return undefined
    else {
      const value = values.intern(output)
      if (dequeues[value] !== undefined)
        return hasDuplicateEnqueue(operations) ? undefined : NOT_LINEARIZABLE
      dequeues[value] = operation
    }
  }
  const items: Item[] = []
  const lastOfDrain = new Map<string, Item>()
  for (const value of sortByDrainIndex(values.size, dequeues)) {
    const enqueue = enqueues[value]
    const dequeue = dequeues[value]
    if (enqueue === undefined) return NOT_LINEARIZABLE
    // An indeterminate enqueue whose value was never dequeued can be assumed not to have happened.
    if (dequeue === undefined && enqueue.outcome === 'indeterminate') continue
    const drain = getDrain(dequeue)
    const drainPredecessor = drain && lastOfDrain.get(drain[0])
    const dequeueStart = dequeue?.invoked ?? Infinity
    const item: Item = {
      enqueue,
      dequeue,
      enqueueStart: enqueue.invoked,
      enqueueEnd: enqueue.returned ?? Infinity,
      dequeueStart: drainPredecessor
        ? Math.max(dequeueStart, drainPredecessor.dequeueStart, drainPredecessor.enqueueStart)
        : dequeueStart,
      dequeueEnd: dequeue?.returned ?? Infinity,
      ...(drainPredecessor && { drainPredecessor }),
    }
    if (item.dequeueEnd < Math.max(item.enqueueStart, dequeue ? item.dequeueStart : 0))
      return NOT_LINEARIZABLE
    items.push(item)
    if (drain) lastOfDrain.set(drain[0], item)
  }
  return { items, emptyDequeues }
}

/** Returns the value ids, with drained values last and in drain order. */
function sortByDrainIndex(
  count: number,
  dequeues: readonly (QueueOperation | undefined)[],
): number[] {
  const order = Array.from({ length: count }, (_, value) => value)
  const drainIndex = (value: number) => getDrain(dequeues[value])?.[1] ?? -1
  return dequeues.some((dequeue) => getDrain(dequeue)) ? sortBy(order, drainIndex) : order
}

function getDrain(
  dequeue: QueueOperation | undefined,
): readonly [drain: string, index: number] | undefined {
  return dequeue?.input.f === 'dequeue' ? dequeue.input.drain : undefined
}

function hasDuplicateEnqueue(operations: readonly QueueOperation[]): boolean {
  const values = new ValueInterner()
  const enqueues = operations.filter(({ input }) => input.f === 'enqueue')
  for (const { input } of enqueues) if (input.f === 'enqueue') values.intern(input.value)
  return values.size < enqueues.length
}

/** For each empty dequeue, finds a position right after which no value must be in the queue. */
function findEmptyMoments(
  emptyDequeues: readonly QueueOperation[],
  items: readonly Item[],
): number[] | undefined {
  const occupied = items
    .filter(({ enqueueEnd, dequeueStart }) => enqueueEnd < dequeueStart)
    .sort((a, b) => a.enqueueEnd - b.enqueueEnd)
  const occupiedStarts: number[] = []
  const occupiedEnds: number[] = []
  for (const { enqueueEnd, dequeueStart } of occupied) {
    if (occupiedEnds.length > 0 && enqueueEnd <= occupiedEnds.at(-1)!)
      occupiedEnds[occupiedEnds.length - 1] = Math.max(occupiedEnds.at(-1)!, dequeueStart)
    else {
      occupiedStarts.push(enqueueEnd)
      occupiedEnds.push(dequeueStart)
    }
  }
  const emptyPositions: number[] = []
  for (const { invoked, returned } of emptyDequeues) {
    const interval = countBelow(occupiedStarts, invoked + 1) - 1
    const emptyPosition = interval >= 0 ? Math.max(invoked, occupiedEnds[interval]!) : invoked
    if (emptyPosition >= returned!) return undefined
    emptyPositions.push(emptyPosition)
  }
  return emptyPositions
}

/** Counts the sorted numbers that are below `limit`. */
function countBelow(sorted: readonly number[], limit: number): number {
  return partitionPoint(sorted, (number) => number < limit)
}

/** Finds a feasible FIFO order of the items, if there is one. */
function findFifoOrder(items: readonly Item[]): Item[] | undefined {
  const byEnqueue = sortBy(items, ({ enqueueStart }) => enqueueStart)
  const byEnqueueEnd = items.toSorted((a, b) => a.enqueueEnd - b.enqueueEnd || 0)
  const byDequeueEnd = items.toSorted((a, b) =>
    a.dequeueEnd < b.dequeueEnd ? -1 : a.dequeueEnd > b.dequeueEnd ? 1 : 0,
  )
  const placed = new Set<Item>()
  const candidates = new PriorityQueue<Item>((a, b) => a.dequeueStart < b.dequeueStart)
  const order: Item[] = []
  const members = items.some(({ drainPredecessor }) => drainPredecessor)
    ? new Set(items)
    : undefined
  const waitingByPredecessor = new Map<Item, Item>()
  const consider = (item: Item) => {
    const { drainPredecessor } = item
    if (
      drainPredecessor !== undefined &&
      members!.has(drainPredecessor) &&
      !placed.has(drainPredecessor)
    )
      waitingByPredecessor.set(drainPredecessor, item)
    else candidates.push(item)
  }
  let next = 0
  let enqueueCursor = 0
  let dequeueCursor = 0
  while (order.length < items.length) {
    while (placed.has(byEnqueueEnd[enqueueCursor]!)) enqueueCursor++
    while (placed.has(byDequeueEnd[dequeueCursor]!)) dequeueCursor++
    const earliestDequeueEnd = byDequeueEnd[dequeueCursor]!.dequeueEnd
    const earliestEnd = Math.min(byEnqueueEnd[enqueueCursor]!.enqueueEnd, earliestDequeueEnd)
    while (next < items.length && byEnqueue[next]!.enqueueStart < earliestEnd)
      consider(byEnqueue[next++]!)
    const item = candidates.pop()
    if (item === undefined || earliestDequeueEnd < item.dequeueStart) return undefined
    placed.add(item)
    order.push(item)
    const successor = waitingByPredecessor.get(item)
    if (successor !== undefined) candidates.push(successor)
  }
  return order
}

/**
 * Builds the linearization, placing each operation as early as the order and its invocation allow.
 */
function buildLinearization(
  segments: readonly (readonly Item[])[],
  moments: readonly number[],
  emptyDequeues: readonly QueueOperation[],
  emptyPositions: readonly number[],
): QueueOperation[] {
  const order: QueueOperation[] = []
  for (const [segmentIndex, segment] of segments.entries()) {
    const enqueues: { at: number; operation: QueueOperation }[] = []
    const dequeues: { at: number; operation: QueueOperation }[] = []
    let enqueueStart = 0
    let dequeueStart = 0
    for (const item of segment) {
      enqueueStart = Math.max(enqueueStart, item.enqueueStart)
      enqueues.push({ at: enqueueStart, operation: item.enqueue })
      dequeueStart = Math.max(dequeueStart, enqueueStart, item.dequeueStart)
      if (item.dequeue !== undefined) dequeues.push({ at: dequeueStart, operation: item.dequeue })
    }
    let dequeueCursor = 0
    for (const { at, operation } of enqueues) {
      while (dequeueCursor < dequeues.length && dequeues[dequeueCursor]!.at < at)
        order.push(dequeues[dequeueCursor++]!.operation)
      order.push(operation)
    }
    for (; dequeueCursor < dequeues.length; dequeueCursor++)
      order.push(dequeues[dequeueCursor]!.operation)
    for (const [i, empty] of emptyDequeues.entries())
      if (emptyPositions[i] === moments[segmentIndex]) order.push(empty)
  }
  return order
}
