import { isStackOverflow } from '../kernel/errors.ts'
import { hashText } from '../kernel/text-hash.ts'
import { hashBytes } from './binary-hash.ts'
import { clone } from './clone.ts'
import { displayStyle } from './format.ts'
import { measureGraph, RepeatFinder } from './graph.ts'
import { builtInName, classify, type Fields, isObject, isTemporal, longBinaryMin } from './kind.ts'
import { type TextStyle, TextWriter } from './text-writer.ts'

// Type tags, mixed in before each value so that values of different types hash differently.
const typeTags = {
  missing: 1,
  isFalse: 2,
  isTrue: 3,
  integer: 4,
  fraction: 5,
  text: 6,
  list: 7,
  record: 8,
  other: 9,
}
/** The FNV-1a offset basis. */
const initialHash = 0x811c9dc5 | 0
const floatBuffer = new DataView(new ArrayBuffer(8))

/** From this many bytes on, binary data is hashed by words, and not as a record of its elements. */
const largeBinaryMin = 65_536
/** The hashes of the names `'0'`, `'1'`, … */
const indexHashes: number[] = []

const hashedStyle: TextStyle = {
  ...displayStyle,
  summarize: (value) =>
    value.byteLength < largeBinaryMin ? undefined : `${builtInName(value)}(${hashBytes(value)})`,
}

/** Fewer than any dense graph has on its paths. */
const uncheckedObjectsMax = 20_000
const uncheckedDepthMax = 16

/**
 * Stops the recursion over a cyclic or dense graph. It measures only a value that turns out deep or
 * large, because checking first would slow down every message.
 */
class TreeCheck {
  /** `null` once it has passed. */
  root: unknown = null
  objectsLeft = 0

  run(): void {
    if (!isTree(this.root)) throw notATree
    this.root = null
  }
}

const notATree = Symbol('not a tree')

function isTree(value: unknown): boolean {
  const { isCyclic, isDense } = measureGraph(value, { listParts: listHashedParts })
  return !isCyclic && !isDense
}

function listHashedParts(object: object): readonly unknown[] {
  if (Array.isArray(object)) return object
  return ArrayBuffer.isView(object) ? [] : Object.values(object)
}

/**
 * Caches the name and string value last seen at one position of a message. The next message usually
 * has the same field name there, and often the same string, so their hashes can be reused.
 */
class HashCacheEntry {
  name = ''
  nameHash = hashText('')
  text = ''
  textHash = hashText('')
  /**
   * The first child; children form a linked list. An array would yield `undefined` past its end,
   * and V8 stops inlining comparisons that have seen `undefined`. All elements of an array value
   * share one child.
   */
  firstChild: HashCacheEntry | null = null
  nextSibling: HashCacheEntry | null = null
  private lastChild: HashCacheEntry | null = null
  /**
   * Whether non-JSON values (maps, sets, dates, bigints, `NaN`) are hashed by content. Stored in
   * every entry to save an argument in the recursion.
   */
  readonly isExact: boolean
  readonly check: TreeCheck
  private readonly depth: number

  constructor(isExact: boolean, check: TreeCheck, depth = 0) {
    this.isExact = isExact
    this.check = check
    this.depth = depth
  }

  append(): HashCacheEntry {
    if (this.depth >= uncheckedDepthMax) this.check.run()
    const entry = new HashCacheEntry(this.isExact, this.check, this.depth + 1)
    if (this.lastChild === null) this.firstChild = entry
    else this.lastChild.nextSibling = entry
    this.lastChild = entry
    return entry
  }

  cacheName(name: string): void {
    this.name = name
    this.nameHash = hashText(name)
  }

  cacheText(text: string): void {
    this.text = text
    this.textHash = hashText(text)
  }
}

/**
 * Hashes a message or a state to 32 bits, in field order. `undefined` fields and functions are
 * ignored.
 *
 * As in the deep hashes of saved failures, `NaN`, infinities and bigints hash as `null` by default,
 * and maps, sets and dates as `{}`. With `isExact`, their contents are hashed too. Those of
 * Temporal values always are.
 */
export class ValueHash {
  /** One cache for each value of the `type` field. */
  private readonly cachesByType = new Map<string, HashCacheEntry>()
  /** The `type` of the value hashed last, whose cache is `currentCache`. */
  private currentType = ''
  private currentCache: HashCacheEntry
  private readonly check = new TreeCheck()

  constructor(isExact = false) {
    this.currentCache = new HashCacheEntry(isExact, this.check)
  }

  /** @throws UsageError if a cycle, a map or a set in it is too deep for the stack. */
  hash(value: unknown): number {
    this.check.root = value
    this.check.objectsLeft = uncheckedObjectsMax
    try {
      return this.hashTree(value)
    } catch (error) {
      this.currentCache = new HashCacheEntry(this.currentCache.isExact, this.check)
      this.cachesByType.set(this.currentType, this.currentCache)
      return isStackOverflow(error) && isTree(value)
        ? hashDeepTree(value, this.currentCache)
        : hashFormattedValue(value, initialHash)
    } finally {
      this.check.root = null
    }
  }

  private hashTree(value: unknown): number {
    if (
      typeof value !== 'object' ||
      value === null ||
      Array.isArray(value) ||
      ArrayBuffer.isView(value)
    )
      return hashValue(value, initialHash, this.currentCache)
    const { type } = value as { readonly type?: unknown }
    // Values without a string `type` share one cache.
    const name = typeof type === 'string' ? type : ''
    if (name !== this.currentType) this.selectCache(name)
    return hashRecord(value as Readonly<Record<string, unknown>>, initialHash, this.currentCache)
  }

  private selectCache(type: string): void {
    const cache =
      this.cachesByType.get(type) ?? new HashCacheEntry(this.currentCache.isExact, this.check)
    this.cachesByType.set(type, cache)
    this.currentType = type
    this.currentCache = cache
  }
}

/** @param count How many fields have been hashed already. */
function hashRecord(
  fields: Readonly<Record<string, unknown>>,
  hash: number,
  cache: HashCacheEntry,
  count = 0,
): number {
  let next = cache.firstChild
  for (const name in fields) {
    const value = fields[name]
    if (value === undefined || typeof value === 'function') continue
    const entry = next ?? cache.append()
    next = entry.nextSibling
    count++
    if (entry.name !== name) entry.cacheName(name)
    hash = mixWord(hash, entry.nameHash)
    // Fast path for strings and integers, the most common fields: V8 does not inline the `switch`
    // on `typeof` in `hashValue`.
    if (typeof value === 'string') {
      if (entry.text !== value) entry.cacheText(value)
      hash = mixWord(hash + typeTags.text, entry.textHash)
    } else if (typeof value === 'number' && (value | 0) === value)
      hash = mixWord(hash + typeTags.integer, value)
    else hash = hashValue(value, hash, entry)
  }
  if (cache.isExact ? hasHiddenContents(fields) : count === 0 && isTemporal(fields))
    hash = hashFormattedValue(fields, hash)
  return mixWord(hash + typeTags.record, count)
}

/** Equals `hashValue` for a tree without inherited fields, but uses no recursion. */
function hashDeepTree(root: unknown, cache: HashCacheEntry): number {
  let hash = initialHash
  /** Yields each part at the moment when it must be hashed. */
  function* visit(value: unknown): Generator<unknown> {
    if (!isObject(value) || ArrayBuffer.isView(value)) hash = hashValue(value, hash, cache)
    else if (Array.isArray(value)) {
      hash = mixWord(hash + typeTags.list, value.length)
      yield* value
    } else {
      let count = 0
      for (const [name, field] of Object.entries(value)) {
        if (field === undefined || typeof field === 'function') continue
        count++
        hash = mixWord(hash, hashText(name))
        yield field
      }
      if (cache.isExact ? hasHiddenContents(value) : isTemporal(value))
        hash = hashFormattedValue(value, hash)
      hash = mixWord(hash + typeTags.record, count)
    }
  }
  for (const stack = [visit(root)]; stack.length > 0;) {
    const { done, value } = stack.at(-1)!.next()
    if (done) stack.pop()
    else stack.push(visit(value))
  }
  return hash
}

/** Unless the array is large, this equals `hashRecord`, but creates no string for each element. */
function hashTypedArray(given: Uint8Array, hash: number, cache: HashCacheEntry): number {
  if (given.byteLength >= largeBinaryMin) return hashFormattedValue(given, hash)
  // A `Buffer` inherits the fields `parent` and `offset`, which would bring in unrelated memory.
  const { byteLength } = given.buffer
  const isSlice = byteLength >= largeBinaryMin || byteLength === Object(given.constructor).poolSize
  const array = isSlice ? clone(given) : given
  if (array.byteLength < longBinaryMin) return hashRecord(array as never, hash, cache)
  while (indexHashes.length < array.length) indexHashes.push(hashText(`${indexHashes.length}`))
  for (let index = 0; index < array.length; index++)
    hash = hashValue(array[index], mixWord(hash, indexHashes[index]!), cache)
  const inherited: Fields = {}
  for (const name in Object.getPrototypeOf(array)) inherited[name] = Reflect.get(array, name)
  return hashRecord(inherited, hash, cache, array.length)
}

/** Whether an object holds more than its enumerable fields, as a `Set` does. */
function hasHiddenContents(value: object): boolean {
  const kind = classify(value)
  return kind === 'binary' ? !('length' in value) : kind !== 'record' && kind !== 'instance'
}

function hashFormattedValue(value: unknown, hash: number): number {
  const where = () => "a message or a node's state"
  const text = new TextWriter(hashedStyle, value, where, new RepeatFinder(value)).writeRoot()
  return mixWord(hash + typeTags.other, hashText(text))
}

function hashValue(value: unknown, hash: number, cache: HashCacheEntry): number {
  switch (typeof value) {
    case 'number':
      return (value | 0) === value
        ? mixWord(hash + typeTags.integer, value)
        : hashFraction(value, hash, cache)
    case 'string':
      if (cache.text !== value) cache.cacheText(value)
      return mixWord(hash + typeTags.text, cache.textHash)
    case 'boolean':
      return mixWord(hash, value ? typeTags.isTrue : typeTags.isFalse)
    case 'object':
      if (value === null) return mixWord(hash, typeTags.missing)
      if (--cache.check.objectsLeft === 0) cache.check.run()
      if (Array.isArray(value)) return hashList(value, hash, cache)
      return ArrayBuffer.isView(value) && 'length' in value
        ? hashTypedArray(value as Uint8Array, hash, cache)
        : hashRecord(value as Readonly<Record<string, unknown>>, hash, cache)
    case 'bigint':
      return cache.isExact ? hashFormattedValue(value, hash) : mixWord(hash, typeTags.missing)
    default:
      return mixWord(hash, typeTags.missing)
  }
}

function hashFraction(value: number, hash: number, cache: HashCacheEntry): number {
  // Non-finite numbers are not hashed by their bits, because NaN's bits differ between JavaScript
  // engines.
  if (!Number.isFinite(value))
    return cache.isExact ? hashFormattedValue(value, hash) : mixWord(hash, typeTags.missing)
  floatBuffer.setFloat64(0, value)
  return mixWord(
    mixWord(hash + typeTags.fraction, floatBuffer.getInt32(0)),
    floatBuffer.getInt32(4),
  )
}

function hashList(list: readonly unknown[], hash: number, cache: HashCacheEntry): number {
  hash = mixWord(hash + typeTags.list, list.length)
  // Elements usually have the same shape, so they share one cache entry.
  const entry = cache.firstChild ?? cache.append()
  for (const value of list) hash = hashValue(value, hash, entry)
  return hash
}

/** Mixes a 32-bit word into a hash, with MurmurHash3's multipliers. */
function mixWord(hash: number, word: number): number {
  const product = Math.imul(hash ^ Math.imul(word, 0xcc9e2d51), 0x1b873593)
  return (product << 13) | (product >>> 19)
}
