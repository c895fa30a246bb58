/**
 * Tells rare steps from routine ones, without knowing the protocol. The effect of a step is the set
 * of fields that it changes, at any depth, and of classes (types) of message that it sends. So a
 * heartbeat has the same effect each time, whatever its values.
 *
 * A field is a path of names. Indexes, node ids and other keys that are data do not tell fields
 * apart: `leases.*.owner` is one field, whether `leases` is a record, a `Map` or an array.
 */
import { mix } from '../../simulator/kernel/mix.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'

/** About this many values of a state are inspected after each step. This also ends cycles. */
const valuesMax = 256
/** A part of a value gets this share of what is left, so that a large one hides no others. */
const partShare = 3 / 4
/** Of a longer array or set, only the size and this many of the last elements are inspected. */
const elementsMax = 8
/** Of a larger `Map` or set, only the size is inspected, since its end is reached by copying it. */
const listedSizeMax = 1_024
/** Of a longer string, only the size and this many of the last characters are inspected. */
const charactersMax = 16
/** If an object has had more names than this, the further ones are taken to be data. */
const namesMax = 48

const fieldName = /^[A-Za-z_$]+$/

interface Field {
  /** By key. All keys that are data lead to `entries`. */
  children: Map<string, Field> | null
  entries: Field | null
  /** A hash of all its values, after this step and after the previous one. */
  hash: number
  previousHash: number
}

interface Effect {
  /** How many of the node's steps have had it, including this one; 0 if the step did nothing. */
  readonly count: number
  readonly changesState: boolean
}

/** Tracks the steps of one node. */
export class EffectTracker {
  private readonly nodeIds: readonly string[]
  private readonly fields: Field[] = []
  private readonly root = this.createField()
  /** How many steps have had each effect. */
  private readonly counts = new Map<number, number>()
  /** A bit for each class of message that the current step has sent. */
  private sentClasses = 0

  constructor(nodeIds: readonly string[]) {
    this.nodeIds = nodeIds
  }

  onSend(messageClass: number): void {
    this.sentClasses |= 1 << (messageClass % 32)
  }

  /** Records a step, given the state after it. */
  onStep(state: unknown): Effect {
    this.inspect(state, this.root, valuesMax)
    let effect = this.sentClasses
    let changesState = false
    this.sentClasses = 0
    for (let index = 0; index < this.fields.length; index++) {
      const field = this.fields[index]!
      if (field.hash !== field.previousHash) {
        effect = combine(effect, index)
        changesState = true
      }
      field.previousHash = field.hash
      field.hash = 0
    }
    if (effect === 0) return { count: 0, changesState }
    const count = (this.counts.get(effect) ?? 0) + 1
    this.counts.set(effect, count)
    return { count, changesState }
  }

  /** Adds a value to the hash of its field, and returns how much of the budget that took. */
  private inspect(value: unknown, field: Field, budget: number): number {
    if (typeof value === 'object' && value !== null) return this.inspectObject(value, field, budget)
    field.hash = combine(field.hash, hashPrimitive(value))
    return 1
  }

  private inspectObject(value: object, field: Field, budget: number): number {
    if (Array.isArray(value)) return this.inspectElements(value, field, budget)
    if (ArrayBuffer.isView(value)) return this.inspect(null, field, budget)
    if (!(value instanceof Map || value instanceof Set))
      return this.inspectEntries(value, Object.keys(value), field, budget)
    if (value.size > listedSizeMax) return this.inspect(value.size, field, budget)
    return value instanceof Set
      ? this.inspectElements([...value], field, budget)
      : this.inspectEntries(value, [...value.keys()], field, budget)
  }

  private inspectElements(elements: readonly unknown[], field: Field, budget: number): number {
    const { length } = elements
    const first = Math.max(0, length - elementsMax)
    field.hash = combine(field.hash, length)
    let spent = 1
    for (let index = length - 1; index >= first && spent < budget; index--) {
      field.hash = combine(field.hash, index)
      spent += this.inspect(elements[index], this.getEntries(field), (budget - spent) * partShare)
    }
    return spent
  }

  private inspectEntries(
    owner: object,
    keys: readonly unknown[],
    field: Field,
    budget: number,
  ): number {
    const isMap = owner instanceof Map
    field.hash = combine(field.hash, keys.length)
    let spent = 1
    // The newest entries are the last, and the most likely to change.
    for (let index = keys.length - 1; index >= 0 && spent < budget; index--) {
      const key = keys[index]
      const entry = isMap ? owner.get(key) : owner[key as keyof object]
      const child = this.getChild(field, key)
      if (child === field.entries) field.hash = combine(field.hash, hashPrimitive(key))
      spent += this.inspect(entry, child, (budget - spent) * partShare)
    }
    return spent
  }

  private getChild(parent: Field, key: unknown): Field {
    if (typeof key !== 'string') return this.getEntries(parent)
    parent.children ??= new Map()
    const known = parent.children.get(key)
    if (known !== undefined) return known
    if (parent.children.size >= namesMax) return this.getEntries(parent)
    const isName = fieldName.test(key) && !this.nodeIds.includes(key)
    const child = isName ? this.createField() : this.getEntries(parent)
    parent.children.set(key, child)
    return child
  }

  private getEntries(parent: Field): Field {
    parent.entries ??= this.createField()
    return parent.entries
  }

  private createField(): Field {
    const field = { children: null, entries: null, hash: 0, previousHash: 0 }
    this.fields.push(field)
    return field
  }
}

function hashPrimitive(value: unknown): number {
  if (typeof value === 'number') return value | 0
  if (typeof value === 'bigint') return Number(value) | 0
  if (typeof value === 'string') return value.length + hashText(value.slice(-charactersMax))
  return value === true ? -2 : value === false ? -3 : -4
}

/** The result is a small integer, which V8 stores and hashes fastest. */
function combine(hash: number, value: number): number {
  return mix((Math.imul(hash, 0x2c1b_3c6d) + value + 0x9e37) | 0) >> 1
}
