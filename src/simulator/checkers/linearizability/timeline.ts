import { getOrCreate } from '../../data/collections.ts'
import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'
import type { Key, Model } from './model.ts'

/** Operation kind flags. An ordinary completed update has none. */
export const READ = 1
/** An indeterminate operation: it has no return, and may not have happened. */
export const OPTIONAL = 2
/** A blind write: see `Model.overwrites`. */
export const OVERWRITES = 4

/** The return position of an operation that never returns. */
export const NEVER = 0x7fffffff

/**
 * The operations on one object, or on a group of objects accessed together, in invocation order. It
 * omits operations that carry no information: indeterminate reads, and failed operations unless the
 * model has `mayFail`.
 */
export interface Timeline<Input, Output> {
  /** The object's key; undefined if the model has no keys, null for a group of objects. */
  readonly key: Key | null | undefined
  readonly operations: readonly Operation<Input, Output>[]
  /** The kind flags of each operation. */
  readonly kinds: Uint8Array
  /** The position of each invocation among this timeline's invocations and returns. */
  readonly invoked: Int32Array
  /** The position of each return, or `NEVER`. */
  readonly returned: Int32Array
  /** The operations that returned, in order of return. */
  readonly returns: Int32Array
  /** For each return, how many operations were invoked before it. */
  readonly invokedBefore: Int32Array
}

/**
 * Splits a history into one timeline per independent object, in order of first access.
 * @throws UsageError if the history's positions are not a total order.
 */
export function splitIntoTimelines<State, Input, Output>(
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
): Timeline<Input, Output>[] {
  const events = sortEvents(history)
  const kinds = new Uint8Array(history.length)
  const isIncluded = new Uint8Array(history.length)
  for (let i = 0; i < history.length; i++) {
    const { input, output, outcome } = history[i]!
    if (outcome === 'failed') {
      if (model.mayFail === undefined) continue
      kinds[i] = READ
    } else if (outcome === 'indeterminate') {
      if (model.isRead?.(input, undefined)) continue
      kinds[i] = OPTIONAL | (model.overwrites?.(input, undefined) ? OVERWRITES : 0)
    } else if (model.isRead?.(input, output)) kinds[i] = READ
    else if (model.overwrites?.(input, output)) kinds[i] = OVERWRITES
    isIncluded[i] = 1
  }
  const { partitionByOperation, keys } = partitionByKey(history, model, isIncluded)
  return buildTimelines(history, events, kinds, partitionByOperation, keys)
}

/**
 * @throws UsageError if reads and writes give a key differently, as `1` and `'1'` or not at all,
 *   since the reads would then check nothing.
 */
export function checkKeys(timelines: readonly Timeline<unknown, unknown>[]): void {
  const keys = new Set(timelines.map(({ key }) => key))
  const numericKeys = new Set([...keys].map((key) => typeof key === 'number' && `${key}`))
  const hasKeyField = timelines.some(
    ({ key, operations }) => key !== '' && 'key' in Object(operations[0]!.input),
  )
  for (const { key, kinds, operations } of timelines) {
    const { input } = operations[0]!
    const isSuspect =
      key === '' && Object(input).key === undefined
        ? hasKeyField
        : numericKeys.has(`${key}`) && keys.has(`${key}`)
    // A `clear` that a copy of a model adds would clear none of the keys.
    const clearsAll =
      key === '' &&
      keys.size > 1 &&
      operations.some(({ input }) => Object(input).f === 'clear' && Object(input).key === undefined)
    if (
      clearsAll ||
      (isSuspect && [READ, OVERWRITES].some((flag) => kinds.every((kind) => kind & flag)))
    )
      throw new UsageError(
        `Expected reads and writes to give their keys in the same way, but the key of ${formatValue(input)} is ${key === '' ? 'missing' : typeof key === 'number' ? 'a string elsewhere' : 'a number elsewhere'}; correct the call that records it.`,
      )
  }
}

/** All invocations (`i`) and returns (`~i`) of operations `i`, in order. */
function sortEvents(history: History): Int32Array {
  let eventCount = 0
  let lastPosition = 0
  for (let i = 0; i < history.length; i++) {
    const { invoked, returned, outcome } = history[i]!
    const hasReturn = outcome !== 'indeterminate'
    if (
      !Number.isSafeInteger(invoked) ||
      invoked < 0 ||
      (hasReturn ? !(Number.isSafeInteger(returned) && returned! > invoked) : returned !== null)
    ) {
      throw new UsageError(
        `Expected operation ${i} of the history to have whole numbers 0 ≤ invoked < returned` +
          `${hasReturn ? '' : ', and returned null as it is indeterminate'}, got invoked ${invoked}, returned ${returned}.`,
      )
    }
    eventCount += hasReturn ? 2 : 1
    lastPosition = Math.max(lastPosition, returned ?? invoked)
  }
  // Counting sort is faster if the positions are dense.
  const ordered =
    lastPosition < 4 * eventCount + 1024
      ? sortByCounting(history, lastPosition)
      : sortByComparison(history)
  if (ordered.length !== eventCount) {
    throw new UsageError(
      'Expected every invocation and return of the history to have a position of its own, got two at the same. ' +
        'Number them in the order in which they were observed.',
    )
  }
  return ordered
}

function sortByCounting(history: History, lastPosition: number): Int32Array {
  const eventAt = new Int32Array(lastPosition + 1)
  for (let i = 0; i < history.length; i++) {
    const { invoked, returned } = history[i]!
    eventAt[invoked] = i + 1
    if (returned !== null) eventAt[returned] = ~i
  }
  let count = 0
  for (let position = 0; position <= lastPosition; position++) {
    const event = eventAt[position]!
    if (event !== 0) eventAt[count++] = event > 0 ? event - 1 : event
  }
  return eventAt.subarray(0, count)
}

function sortByComparison(history: History): Int32Array {
  const events: { position: number; event: number }[] = []
  history.forEach(({ invoked, returned }, i) => {
    events.push({ position: invoked, event: i })
    if (returned !== null) events.push({ position: returned, event: ~i })
  })
  events.sort((a, b) => a.position - b.position)
  return Int32Array.from(
    events.filter(({ position }, i) => position !== events[i - 1]?.position),
    ({ event }) => event,
  )
}

/**
 * Returns the partition of each included operation (−1 for the others), and the key of each
 * partition.
 */
function partitionByKey<State, Input, Output>(
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
  isIncluded: Uint8Array,
): { partitionByOperation: Int32Array; keys: (Key | null | undefined)[] } {
  const partitionByOperation = new Int32Array(history.length).fill(-1)
  const partitionsByKey = new Map<Key, number>()
  const keys: (Key | null | undefined)[] = []
  const groups: number[][] = []
  let accessesAllKeys = model.key === undefined
  const getPartition = (key: Key) => getOrCreate(partitionsByKey, key, () => keys.push(key) - 1)
  for (let i = 0; i < history.length && !accessesAllKeys; i++) {
    if (isIncluded[i] === 0) continue
    const key = model.key?.(history[i]!.input)
    if (typeof key === 'object' && key.length > 0) {
      const merged = key.map(getPartition)
      partitionByOperation[i] = merged[0]!
      if (merged.length > 1) groups.push(merged)
    } else if (key === undefined || typeof key === 'object') accessesAllKeys = true
    else partitionByOperation[i] = getPartition(key)
  }
  if (accessesAllKeys)
    return {
      partitionByOperation: partitionByOperation.map((_, i) => isIncluded[i]! - 1),
      keys: [model.key && null],
    }
  return groups.length === 0
    ? { partitionByOperation, keys }
    : mergePartitions(partitionByOperation, keys, groups)
}

/** Merges the partitions that some operation accesses together, using union–find. */
function mergePartitions(
  partitionByOperation: Int32Array,
  keys: readonly (Key | null | undefined)[],
  groups: number[][],
) {
  const parent = Int32Array.from(keys, (_, partition) => partition)
  const findRoot = (partition: number) => {
    while (parent[partition] !== partition)
      partition = parent[partition] = parent[parent[partition]!]!
    return partition
  }
  const merged = new Set<number>()
  for (const [first, ...rest] of groups) {
    for (const partition of rest) {
      const a = findRoot(first!)
      const b = findRoot(partition)
      parent[Math.max(a, b)] = Math.min(a, b)
    }
  }
  for (let partition = 0; partition < keys.length; partition++)
    if (findRoot(partition) !== partition) merged.add(findRoot(partition))
  return {
    partitionByOperation: partitionByOperation.map((partition) =>
      partition < 0 ? -1 : findRoot(partition),
    ),
    keys: keys.map((key, partition) => (merged.has(partition) ? null : key)),
  }
}

/** Builds the timelines as views into arrays that all of them share. */
function buildTimelines<Input, Output>(
  history: History<Input, Output>,
  events: Int32Array,
  kinds: Uint8Array,
  partitionByOperation: Int32Array,
  keys: readonly (Key | null | undefined)[],
): Timeline<Input, Output>[] {
  const operationOffsets = new Int32Array(keys.length + 1)
  const returnOffsets = new Int32Array(keys.length + 1)
  for (let i = 0; i < partitionByOperation.length; i++) {
    const partition = partitionByOperation[i]!
    if (partition < 0) continue
    operationOffsets[partition + 1]!++
    if ((kinds[i]! & OPTIONAL) === 0) returnOffsets[partition + 1]!++
  }
  for (let partition = 0; partition < keys.length; partition++) {
    operationOffsets[partition + 1]! += operationOffsets[partition]!
    returnOffsets[partition + 1]! += returnOffsets[partition]!
  }
  const operations: Operation<Input, Output>[][] = keys.map(() => [])
  const timelineKinds = new Uint8Array(operationOffsets[keys.length]!)
  const invoked = new Int32Array(timelineKinds.length)
  const returned = new Int32Array(timelineKinds.length).fill(NEVER)
  const returns = new Int32Array(returnOffsets[keys.length]!)
  const invokedBefore = new Int32Array(returns.length)
  const indexInTimeline = new Int32Array(history.length)
  const returnsSeen = new Int32Array(keys.length)
  for (const event of events) {
    const i = event < 0 ? ~event : event
    const partition = partitionByOperation[i]!
    if (partition < 0) continue
    const members = operations[partition]!
    const from = operationOffsets[partition]!
    const position = members.length + returnsSeen[partition]!
    if (event >= 0) {
      indexInTimeline[i] = members.length
      invoked[from + members.length] = position
      timelineKinds[from + members.length] = kinds[i]!
      members.push(history[i]!)
    } else {
      const returnIndex = returnOffsets[partition]! + returnsSeen[partition]!++
      returned[from + indexInTimeline[i]!] = position
      returns[returnIndex] = indexInTimeline[i]!
      invokedBefore[returnIndex] = members.length
    }
  }
  const timelines: Timeline<Input, Output>[] = []
  for (let partition = 0; partition < keys.length; partition++) {
    if (operations[partition]!.length === 0) continue
    const from = operationOffsets[partition]!
    const to = operationOffsets[partition + 1]!
    const first = returnOffsets[partition]!
    const last = returnOffsets[partition + 1]!
    timelines.push({
      key: keys[partition],
      operations: operations[partition]!,
      kinds: timelineKinds.subarray(from, to),
      invoked: invoked.subarray(from, to),
      returned: returned.subarray(from, to),
      returns: returns.subarray(first, last),
      invokedBefore: invokedBefore.subarray(first, last),
    })
  }
  return timelines
}
