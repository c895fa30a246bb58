/**
 * A value's layout is everything that a handler can observe but its fingerprint omits: the key
 * order of records, `undefined` fields, holes, aliasing, and which objects are shared with other nodes.
 * The search merges values that differ only in layout, and records the layouts that it sees, so
 * that `audit.ts` can check that they all behave the same.
 *
 * A value's shape is its layout without the key order.
 */
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { classify, type Fields, isObject, listChildren } from '../../../simulator/data/kind.ts'
import type { Sharing } from '../states/nodes/sharing.ts'

/**
 * The first 24 layouts of a value (every order of four keys) are all kept. After that, a layout is
 * kept only if it has a new feature, such as a key in a new position.
 */
const exhaustiveMax = 24

type Aspect = 'order' | 'sharing'

/**
 * Returns a string that is the same for equal values exactly if they have the same layout. Aliasing
 * among shared objects is omitted, because they are never mutated.
 * @param omitted An aspect of the layout to leave out.
 */
export function describeLayout(root: unknown, { shared }: Sharing = {}, omitted?: Aspect): string {
  const sharedMarker = omitted === 'sharing' ? '' : '!'
  const lookup = new Set(shared)
  const indexByObject = new Map<object, number>()
  const ancestors: object[] = []
  // Concatenation would return a tree of strings, many times the size of the text.
  const parts: string[] = []
  const visit = (value: object, isInShared: boolean) => {
    const isShared = isInShared || lookup.has(value)
    const referenceIndex = isShared ? ancestors.indexOf(value) : (indexByObject.get(value) ?? -1)
    if (referenceIndex >= 0) {
      parts.push(`@${referenceIndex}`)
      return
    }
    if (!isShared) indexByObject.set(value, indexByObject.size)
    else if (!isInShared) parts.push(sharedMarker)
    ancestors.push(value)
    const kind = classify(value)
    parts.push('(')
    // `forEach` and `every` skip a hole, but not `undefined`.
    if (Array.isArray(value) && value.includes(undefined)) parts.push(Object.keys(value).join())
    if (kind === 'record')
      for (const key of omitted === 'order' ? Object.keys(value).sort() : Object.keys(value)) {
        parts.push(`${key.length}:${key}`)
        const part = (value as Fields)[key]
        if (isObject(part)) visit(part, isShared)
      }
    else for (const part of listChildren(value, kind)) if (isObject(part)) visit(part, isShared)
    parts.push(')')
    ancestors.pop()
  }
  if (isObject(root)) visit(root, false)
  return parts.join('')
}

/** One layout of the value `id`, with the first copy that had it. The search uses `index` 0. */
export interface Layout<Value> {
  readonly id: number
  readonly index: number
  readonly value: Value
}

/**
 * The layouts seen for each distinct state, message or property memory. An `id` is the number that
 * the caller gave the value when it interned it.
 */
export class Layouts<Value extends Sharing> {
  /** All kept layouts, in the order seen. */
  readonly all: Value[] = []
  /** Whether a layout, or even a shape, has been left out because its value has too many. */
  readonly skipped = { layouts: false, shapes: false }
  /** Whether a value that was known at `seal` has been seen in a new layout since. */
  hasSealedValueChanged = false
  /** The layout of each value that was passed to `add`, even if that layout was left out. */
  readonly byValue = new WeakMap<Value, Layout<Value>>()
  private sealedCount = 0
  private readonly contents: (value: Value) => unknown
  private readonly entries: Entry<Value>[] = []

  /** @param contents The part of a value that handlers see. */
  constructor(contents: (value: Value) => unknown) {
    this.contents = contents
  }

  /** The layouts of a value, the first of which the search uses. */
  get(id: number): readonly Value[] {
    return this.entries[id]!.values
  }

  /** Returns the layouts that differ in more than sharing, which a predicate cannot observe. */
  getStructures(id: number): readonly Value[] {
    return this.getDistinct(id, 'sharing')
  }

  /** The first layout of each shape of a value. Later layouts only add to the end of the list. */
  getShapes(id: number): readonly Value[] {
    return this.getDistinct(id, 'order')
  }

  /** Whether some value was seen in two layouts that differ only in key order. */
  hasSeveralOrders(): boolean {
    return this.entries.some(({ values }, id) => this.getShapes(id).length < values.length)
  }

  /** Marks the layouts of all values so far as final. */
  seal(): void {
    this.sealedCount = this.entries.length
  }

  /** Records a value's layout. Returns true if it is new, even if it is then left out. */
  add(id: number, value: Value): boolean {
    const entry = this.entries[id]
    if (entry === undefined) {
      this.entries[id] = { values: [value] }
      this.byValue.set(value, { id, index: 0, value })
    } else if (this.isNew(id, value)) {
      entry.values.push(value)
      entry.distinct = undefined
    } else return this.byValue.get(value)!.value === value
    this.all.push(value)
    return true
  }

  private describe(value: Value, omitted?: Aspect): string {
    return describeLayout(this.contents(value), value, omitted)
  }

  /** The first of each group of layouts that differ only in the `omitted` aspect. */
  private getDistinct(id: number, omitted: Aspect): readonly Value[] {
    const entry = this.entries[id]!
    if (entry.values.length === 1) return entry.values
    entry.distinct ??= {}
    if (entry.distinct[omitted] === undefined) {
      const firsts = new Map<string, Value>()
      for (const value of entry.values)
        getOrCreate(firsts, this.describe(value, omitted), () => value)
      entry.distinct[omitted] = [...firsts.values()]
    }
    return entry.distinct[omitted]
  }

  private isNew(id: number, value: Value): boolean {
    const entry = this.entries[id]!
    entry.byText ??= new Map(
      entry.values.map((first) => [this.describe(first), this.byValue.get(first)!]),
    )
    const index = entry.byText.size
    this.byValue.set(
      value,
      getOrCreate(entry.byText, this.describe(value), () => ({ id, index, value })),
    )
    if (entry.byText.size === index) return false
    this.hasSealedValueChanged ||= id < this.sealedCount
    if (entry.values.length >= exhaustiveMax) {
      const list = (layout: Value) => listFeatures(this.contents(layout), layout)
      entry.features ??= new Set(entry.values.flatMap(list))
      const { size } = entry.features
      for (const feature of list(value)) entry.features.add(feature)
      if (entry.features.size === size) {
        const describeShape = (layout: Value) => this.describe(layout, 'order')
        this.skipped.layouts = true
        this.skipped.shapes ||= !this.getShapes(id)
          .map(describeShape)
          .includes(describeShape(value))
        return false
      }
    }
    return true
  }
}

/** The layouts of one value. `distinct` caches `getDistinct`. */
interface Entry<Value> {
  readonly values: Value[]
  // The remaining fields are computed lazily.
  byText?: Map<string, Layout<Value>>
  features?: Set<string>
  distinct?: Partial<Record<Aspect, Value[]>> | undefined
}

/** Lists the position of each key, each alias and each shared object, by path. */
function listFeatures(root: unknown, { shared = [] }: Sharing): string[] {
  const paths = new Map<object, string>()
  const features: string[] = []
  const visit = (value: unknown, path: string) => {
    if (!isObject(value)) return
    if (paths.has(value)) {
      features.push(`${path} = ${paths.get(value)}`)
      return
    }
    paths.set(value, path)
    if (shared.includes(value)) features.push(`${path} shared`)
    if (classify(value) !== 'record')
      for (const [index, part] of listChildren(value).entries()) visit(part, `${path}[${index}]`)
    else
      for (const [position, key] of Object.keys(value).entries()) {
        features.push(`${path}.${key} at ${position}`)
        visit((value as Fields)[key], `${path}.${key}`)
      }
  }
  visit(root, '')
  return features
}
