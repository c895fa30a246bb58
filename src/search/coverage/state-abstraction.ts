import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import type { NodeView } from '../../simulator/properties/property.ts'

/** Larger numbers are assumed to be times or sizes, and are not ranked as counters. */
const counterLimit = 10_000
/** Maximum nesting depth that is inspected. */
const depthMax = 2
/** Array lengths are capped at this value. */
const lengthMax = 3
/** Counter ranks are capped at this value. */
const rankMax = 2

/**
 * Maps unbounded node states to a small set of abstract states, represented as hashes. The
 * abstraction keeps booleans, nulls, short words, node ids (as self or other), capped array
 * lengths, and the same for an array's last element. A counter, such as a term or an index, is
 * replaced by its rank: the number of distinct higher values among all nodes' counters whose names
 * end in the same word, as `currentTerm` and `term` do. The small integer literals below are
 * arbitrary hash tags.
 */
export class StateAbstraction {
  private readonly nodes: readonly (NodeView & NodeKind<unknown>)[]
  /** The counter list of the node being updated. */
  private currentCounters: number[] = []
  /** How much of that list has been overwritten. Emptying it first would free its storage. */
  private currentLength = 0
  private currentNodeId = ''
  private readonly nodeIds: Set<string>
  /** Per node: its shape, which is the hash of its state without counters. */
  private readonly shapes: Int32Array<ArrayBuffer>
  /** Per node: the hash of its shape and its counter ranks. */
  private readonly states: Int32Array<ArrayBuffer>
  /** Per node: its counters, as flat triples of path hash, name suffix hash and value. */
  private readonly counters: number[][]

  constructor(nodes: readonly (NodeView & NodeKind<unknown>)[]) {
    this.nodes = nodes
    this.nodeIds = new Set(nodes.map(({ id }) => id))
    this.shapes = new Int32Array(nodes.length)
    this.states = new Int32Array(nodes.length)
    this.counters = nodes.map(() => [])
  }

  /** Returns the hash of a node's abstract state as of its last update. */
  getAbstractState(index: number): number {
    return this.states[index]!
  }

  /** Recomputes the abstract state of a node that has changed. */
  update(index: number): void {
    const { kind, id, state, up } = this.nodes[index]!
    this.currentNodeId = id
    this.currentCounters = this.counters[index]!
    this.currentLength = 0
    const shape = mix(this.hashRecordShape(state as object, hashWord(kind), 0), up ? 1 : 2)
    while (this.currentCounters.length > this.currentLength) this.currentCounters.pop()
    this.shapes[index] = shape
    let combined = shape
    for (let offset = 0; offset < this.currentCounters.length; offset += 3)
      combined =
        (combined +
          mix(
            this.currentCounters[offset]!,
            this.computeRank(this.currentCounters[offset + 1]!, this.currentCounters[offset + 2]!),
          )) |
        0
    this.states[index] = combined
  }

  /** Returns an order-independent hash of all nodes' shapes. */
  getClusterShape(): number {
    let sum = 0
    for (const shape of this.shapes) sum = (sum + mix(shape, 7)) | 0
    return sum
  }

  /**
   * Counts the distinct higher values among counters with this name suffix, up to `rankMax`; −1 if
   * the value is 0.
   */
  private computeRank(suffixHash: number, value: number): number {
    if (value === 0) return -1
    let higherValue = -1
    for (const nodeCounters of this.counters)
      for (let offset = 1; offset < nodeCounters.length; offset += 3) {
        const other = nodeCounters[offset + 1]!
        if (nodeCounters[offset] !== suffixHash || other <= value || other === higherValue) continue
        if (higherValue >= 0) return rankMax
        higherValue = other
      }
    return higherValue < 0 ? 0 : 1
  }

  private addCounter(path: number, suffixHash: number, value: number): void {
    const { currentCounters, currentLength } = this
    currentCounters[currentLength] = path
    currentCounters[currentLength + 1] = suffixHash
    currentCounters[currentLength + 2] = value
    this.currentLength = currentLength + 3
  }

  private hashShape(value: unknown, path: number, suffixHash: number, depth: number): number {
    switch (typeof value) {
      case 'boolean':
        return value ? 11 : 12
      case 'string':
        if (this.nodeIds.has(value)) return value === this.currentNodeId ? 13 : 14
        return isWord(value) ? hashWord(value) : value === '' ? 15 : 16
      case 'number':
        if (value >= 0 && value < counterLimit) this.addCounter(path, suffixHash, value)
        return 17
      case 'object': {
        if (value === null) return 18
        if (depth === depthMax) return 19
        if (!Array.isArray(value)) return this.hashRecordShape(value, path, depth)
        const { length } = value
        if (depth > 1 || length === 0) return 20 + Math.min(length, lengthMax)
        return mix(
          20 + Math.min(length, lengthMax),
          this.hashShape(value[length - 1], mix(path, 5), 0, depth + 1),
        )
      }
      default:
        return 24
    }
  }

  private hashRecordShape(record: object, path: number, depth: number): number {
    let shape = 25
    for (const field in record) {
      const { hash, suffixHash, isField } = getNextFieldInfo(field)
      // A record keyed by node ids or other dynamic keys is a collection, and is not inspected.
      if (!isField || this.nodeIds.has(field)) return 26
      const fieldPath = mix(path, hash)
      shape =
        (shape +
          mix(
            fieldPath,
            this.hashShape(
              (record as Record<string, unknown>)[field],
              fieldPath,
              suffixHash,
              depth + 1,
            ),
          )) |
        0
    }
    return shape
  }
}

/** Cached hashes of a field name. */
interface FieldInfo {
  readonly text: string
  readonly hash: number
  /** Hash of the name's last word: `term` for `currentTerm`. */
  readonly suffixHash: number
  /** Whether the key looks like a field name rather than a dynamic key. */
  readonly isField: boolean
  /**
   * The field that followed this one last time. States are traversed in the same order, so this
   * predicts the next lookup.
   */
  next: FieldInfo | null
}

const fieldCache = new Map<string, FieldInfo>()

let lastField = getFieldInfo('')

function getFieldInfo(text: string): FieldInfo {
  let field = fieldCache.get(text)
  if (field === undefined) {
    if (!isWord(text)) return { text, hash: 0, suffixHash: 0, isField: false, next: null }
    const suffixHash = hashText((/[A-Z]?[a-z]*$/.exec(text)?.[0] ?? text).toLowerCase())
    field = { text, hash: hashText(text), suffixHash, isField: true, next: null }
    fieldCache.set(text, field)
  }
  return field
}

/** Like `getFieldInfo`, but skips the map lookup if the field is the predicted one. */
function getNextFieldInfo(text: string): FieldInfo {
  const expected = lastField.next
  const field = expected !== null && expected.text === text ? expected : getFieldInfo(text)
  lastField.next = field
  lastField = field
  return field
}

/** Cache of word hashes. It stays small because states contain few distinct words. */
const wordHashes = new Map<string, number>()

function hashWord(text: string): number {
  let hash = wordHashes.get(text)
  if (hash === undefined) {
    hash = hashText(text)
    wordHashes.set(text, hash)
  }
  return hash
}

/**
 * Whether a string looks like a source-code constant (up to 24 letters or hyphens) rather than user
 * data.
 */
function isWord(text: string): boolean {
  if (text.length === 0 || text.length > 24) return false
  for (let index = 0; index < text.length; index++) {
    // Setting bit 5 lowercases an ASCII letter; 97 to 122 are `a` to `z`.
    const code = text.charCodeAt(index) | 32
    if ((code < 97 || code > 122) && text[index] !== '-') return false
  }
  return true
}

function mix(a: number, b: number): number {
  let hash = Math.imul(a ^ 0x85ebca6b, 0xcc9e2d51) ^ Math.imul(b + 0x7f4a7c15, 0x1b873593)
  hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae35)
  return hash ^ (hash >>> 13)
}
