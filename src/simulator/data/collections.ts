// Operations on maps, records and lists. `getOrCreate` and `groupBy` have built-in equivalents, which
// take up to twice as long on Node.js 26.

/** Returns the value of `key`, which is first created and stored if it is missing. */
export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  let value = map.get(key)
  if (value === undefined) map.set(key, (value = create()))
  return value
}

/** Appends an item to the list of `key`. */
export function appendTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [item])
  else list.push(item)
}

/** Adds to the count of `key`, which starts at 0, and returns the new count. */
export function increment<Key>(counts: Map<Key, number>, key: Key, amount = 1): number {
  const count = (counts.get(key) ?? 0) + amount
  counts.set(key, count)
  return count
}

/** Like `Map.groupBy`: the groups, and the items in each, keep their order. */
export function groupBy<Key, Item>(
  items: Iterable<Item>,
  getKey: (item: Item) => Key,
): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>()
  for (const item of items) appendTo(groups, getKey(item), item)
  return groups
}

/** Groups consecutive items with the same key. It reads ahead only one item. */
export function* groupAdjacent<Item>(
  items: Iterable<Item>,
  getKey: (item: Item) => unknown,
): Generator<Item[]> {
  let group: Item[] = []
  for (const item of items) {
    if (group.length > 0 && getKey(group[0]!) !== getKey(item)) {
      yield group
      group = []
    }
    group.push(item)
  }
  if (group.length > 0) yield group
}

/** Adds from left to right. */
export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

export function sumBy<Item>(items: readonly Item[], getValue: (item: Item) => number): number {
  return items.reduce((total, item) => total + getValue(item), 0)
}

export function mapValues<Value, Result>(
  record: Readonly<Record<string, Value>>,
  transform: (value: Value, key: string) => Result,
): Record<string, Result> {
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => [key, transform(value, key)]),
  )
}

/**
 * Binary search: the index of the first item that fails `isBefore`, or the length if none does. All
 * items that pass must precede those that fail.
 */
export function partitionPoint<Item>(
  items: ArrayLike<Item>,
  isBefore: (item: Item) => boolean,
): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBefore(items[middle]!)) low = middle + 1
    else high = middle
  }
  return low
}

export function doubleCapacity(array: Int32Array): Int32Array {
  const grown = new Int32Array(array.length * 2)
  grown.set(array)
  return grown
}

/** How many items have each key, in the order in which the keys first occur. */
export function countBy<Key, Item>(
  items: Iterable<Item>,
  getKey: (item: Item) => Key,
): Map<Key, number> {
  const counts = new Map<Key, number>()
  for (const item of items) increment(counts, getKey(item))
  return counts
}

/** A record with the given keys, in their order. */
export function fromKeys<Key extends string, Value>(
  keys: readonly Key[],
  getValue: (key: Key) => Value,
): Record<string, Value> {
  return Object.fromEntries(keys.map((key) => [key, getValue(key)]))
}

/** A sorted copy, lowest rank first. Items of equal rank keep their order. */
export function sortBy<Item>(items: Iterable<Item>, getRank: (item: Item) => number): Item[] {
  return [...items].sort((a, b) => getRank(a) - getRank(b))
}

/** The index of each item; the last one if it occurs several times. */
export function mapToIndexes<Item>(items: readonly Item[]): Map<Item, number> {
  return new Map(items.map((item, index) => [item, index]))
}
