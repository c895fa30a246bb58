import { hashText } from '../kernel/text-hash.ts'
import { formatValue } from './format.ts'
import { classify } from './kind.ts'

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

  constructor(isExact: boolean) {
    this.isExact = isExact
  }

  append(): HashCacheEntry {
    const entry = new HashCacheEntry(this.isExact)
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
 * For compatibility with stored hashes, `NaN`, infinities and bigints hash as `null` by default,
 * and maps, sets and dates as `{}`. With `isExact`, their contents are hashed too.
 */
export class ValueHash {
  /** One cache for each value of the `type` field. */
  private readonly cachesByType = new Map<string, HashCacheEntry>()
  /** The `type` of the value hashed last, whose cache is `currentCache`. */
  private currentType = ''
  private currentCache: HashCacheEntry

  constructor(isExact = false) {
    this.currentCache = new HashCacheEntry(isExact)
  }

  hash(value: unknown): number {
    try {
      return this.hashTree(value)
    } catch {
      // The stack has overflowed on a cycle. Checking for one first would slow down every message.
      this.currentCache = new HashCacheEntry(this.currentCache.isExact)
      this.cachesByType.set(this.currentType, this.currentCache)
      return hashFormattedValue(value, initialHash)
    }
  }

  private hashTree(value: unknown): number {
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      return hashValue(value, initialHash, this.currentCache)
    const { type } = value as { readonly type?: unknown }
    // Values without a string `type` share one cache.
    const name = typeof type === 'string' ? type : ''
    if (name !== this.currentType) this.selectCache(name)
    return hashRecord(value as Readonly<Record<string, unknown>>, initialHash, this.currentCache)
  }

  private selectCache(type: string): void {
    const cache = this.cachesByType.get(type) ?? new HashCacheEntry(this.currentCache.isExact)
    this.cachesByType.set(type, cache)
    this.currentType = type
    this.currentCache = cache
  }
}

function hashRecord(
  fields: Readonly<Record<string, unknown>>,
  hash: number,
  cache: HashCacheEntry,
): number {
  let count = 0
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
  if (cache.isExact && hasHiddenContents(fields)) hash = hashFormattedValue(fields, hash)
  return mixWord(hash + typeTags.record, count)
}

/** Whether an object holds more than its enumerable fields, as a `Set` does. */
function hasHiddenContents(value: object): boolean {
  const kind = classify(value)
  return kind === 'binary' ? !('length' in value) : kind !== 'record' && kind !== 'instance'
}

function hashFormattedValue(value: unknown, hash: number): number {
  return mixWord(hash + typeTags.other, hashText(formatValue(value)))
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
      return Array.isArray(value)
        ? hashList(value, hash, cache)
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
