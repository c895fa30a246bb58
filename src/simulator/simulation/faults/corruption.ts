import { clone } from '../../data/clone.ts'
import { RepeatFinder } from '../../data/graph.ts'
import {
  type Binary,
  binaryElements,
  classify,
  type Fields,
  isObject,
  setField,
} from '../../data/kind.ts'
import { deriveDraw } from '../../kernel/random.ts'
import type { AnyMessage } from '../../node/context.ts'

/**
 * A copy of a message with one field other than its `type` silently changed: a bit of a number, a
 * character of a string, or a boolean. `bits` is a random integer that selects the field and the
 * change.
 */
export function createCorruptedCopy(message: AnyMessage, bits: number): AnyMessage {
  const leaves = listLeaves(message)
  // `deriveDraw` derives independent random integers from `bits`; 21 and 22 are arbitrary indices.
  const leaf = leaves[(deriveDraw(bits, 21) >>> 0) % Math.max(1, leaves.length)]
  return leaf ? leaf.replace(corruptValue(leaf.value, deriveDraw(bits, 22) >>> 0)) : clone(message)
}

/** A number, bigint, string or boolean in a message. */
export interface Leaf {
  /** The name of its field, or its position in an array, a set or a map. */
  readonly key: string
  readonly value: unknown
  /** Returns a copy of the whole message with this leaf replaced. */
  replace(value: unknown): AnyMessage
}

const leafTypes = ['number', 'bigint', 'string', 'boolean']

/** The leaves of a message at any depth, except its `type`. */
export function listLeaves(message: AnyMessage): Leaf[] {
  const leaves: Leaf[] = []
  const repeats = new RepeatFinder(message)
  const collect = (owner: object, ancestors: readonly object[], replaceOwner: Leaf['replace']) => {
    for (const [key, value] of listEntries(owner)) {
      if (owner === message && key === 'type') continue
      const replace = (other: unknown) => replaceOwner(copyWithChild(owner, key, other))
      if (leafTypes.includes(typeof value)) leaves.push({ key, value, replace })
      else if (isObject(value) && !ancestors.includes(value) && !repeats.isRepeat(value))
        collect(value, [...ancestors, value], replace)
    }
  }
  collect(message, [message], (copy) => copy as AnyMessage)
  return leaves
}

function listEntries(owner: object): [key: string, value: unknown][] {
  const kind = classify(owner)
  if (kind === 'opaque') return []
  if (kind === 'binary') return Object.entries(binaryElements(owner as Binary))
  return Object.entries(
    kind === 'map' || kind === 'set' ? [...(owner as Set<unknown>).values()] : owner,
  )
}

/** A copy of an object with another value under one of the keys of {@link listEntries}. */
function copyWithChild(owner: object, key: string, value: unknown): object {
  const copy = clone(owner)
  const kind = classify(copy)
  if (kind === 'map') {
    const map = copy as Map<unknown, unknown>
    map.set([...map.keys()][Number(key)], value)
  } else if (kind === 'set') {
    const set = copy as Set<unknown>
    const members = [...set].with(Number(key), value)
    set.clear()
    for (const member of members) set.add(member)
  } else setField((kind === 'binary' ? binaryElements(copy as Binary) : copy) as Fields, key, value)
  return copy
}

/**
 * A different value of the same type, close to the given one. `bits` is a random integer that
 * selects the change.
 */
export function corruptValue(value: unknown, bits: number): unknown {
  if (typeof value === 'boolean') return !value
  if (typeof value === 'bigint') return value ^ (1n << BigInt(bits % 5))
  if (typeof value === 'number') {
    if (!Number.isSafeInteger(value)) return Number.isNaN(value) ? 0 : -value
    // Avoid `^`, which truncates a number to 32 bits.
    const bit = 1 << (bits % 5)
    return Math.floor(value / bit) % 2 === 0 ? value + bit : value - bit
  }
  const text = String(value)
  if (text === '') return '\u0000'
  const index = bits % text.length
  return (
    text.slice(0, index) + String.fromCharCode(text.charCodeAt(index) ^ 1) + text.slice(index + 1)
  )
}
