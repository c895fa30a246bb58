// Hidden state shows only in what its owner returns. If a getter or a call gives another result than
// it first did, that state has changed.

import { clone } from '../../data/clone.ts'
import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import { builtInName, className, readOpaqueContents } from '../../data/kind.ts'

/** `unknown` if there is no earlier result, or if two results cannot be compared. */
export type Stability = 'unchanged' | 'changed' | 'unknown'

/** The methods that are assumed to have no effect, like getters. */
const conversions: readonly PropertyKey[] = ['toJSON', 'toString', 'valueOf']

/** Bounds the memory for a function that all runs share. */
const callsMax = 100

/** One way to read hidden state, with its first result. */
class Reading {
  private readonly read: () => unknown
  private readonly first: unknown
  private stability: Stability = 'unchanged'

  constructor(read: () => unknown) {
    this.read = read
    this.first = clone(this.tryRead())
  }

  /** Reads again. A change is remembered, since a later one may undo it. */
  update(): Stability {
    if (this.stability !== 'unchanged') return this.stability
    const current = this.tryRead()
    // Each read may create an object that equals only itself, such as an iterator.
    if (!equal(this.first, current))
      this.stability = equal(current, this.tryRead()) ? 'changed' : 'unknown'
    return this.stability
  }

  private tryRead(): unknown {
    try {
      return this.read()
    } catch (error) {
      return String(error)
    }
  }
}

/** What one object or function with hidden state has returned. */
export class Readings {
  private readonly members = new Map<PropertyKey, Reading>()
  private readonly calls = new Map<string, Reading>()

  /** Reads the object's getters and conversions, and the given own fields. */
  addMembers(object: object, fields: readonly PropertyKey[]): void {
    const add = (key: PropertyKey, read: () => unknown) => this.members.set(key, new Reading(read))
    if (isBuiltInValue(object)) {
      add('toJSON', () => readOpaqueContents(object))
      return
    }
    for (const key of fields) add(key, () => Reflect.get(object, key))
    for (const [key, { get, value }] of listInheritedMembers(object))
      if (get !== undefined) add(key, () => Reflect.get(object, key))
      else if (conversions.includes(key)) add(key, () => value.call(object))
  }

  update(): void {
    for (const member of this.members.values()) member.update()
  }

  hasChanged(): boolean {
    return [...this.members.values()].some((member) => member.update() === 'changed')
  }

  checkField(key: PropertyKey): Stability {
    return this.members.get(key)?.update() ?? 'unknown'
  }

  /** An equal result proves nothing, since the first call came after its step. */
  checkCall(key: PropertyKey, args: readonly unknown[], call: () => unknown): Stability {
    if (args.length === 0 && conversions.includes(key) && this.members.has(key))
      return this.checkField(key)
    if (args.some((argument) => Object(argument) === argument)) return 'unknown'
    const label = `${String(key)}${formatValue(args)}`
    const earlier = this.calls.get(label)
    if (earlier === undefined && this.calls.size < callsMax)
      this.calls.set(label, new Reading(call))
    return earlier?.update() === 'changed' ? 'changed' : 'unknown'
  }
}

/** Whether `toJSON()` has all of an object's state, as for a `URL`. A user's may leave fields out. */
export function isBuiltInValue(object: object): boolean {
  const name = builtInName(object)
  const isBuiltIn =
    name.startsWith('Temporal.') || (name !== 'Object' && name === className(object))
  return isBuiltIn && 'toJSON' in object
}

/** Lists the members of an object's classes, those of a base class first. */
export function listInheritedMembers(object: object): [PropertyKey, PropertyDescriptor][] {
  const prototype: object | null = Object.getPrototypeOf(object)
  // `Object.prototype` may be that of another realm.
  if (prototype === null || Object.hasOwn(prototype, 'isPrototypeOf')) return []
  const members = Reflect.ownKeys(prototype)
    .filter((key) => key !== 'constructor')
    .map((key): [PropertyKey, PropertyDescriptor] => [
      key,
      Object.getOwnPropertyDescriptor(prototype, key)!,
    ])
  return [...listInheritedMembers(prototype), ...members]
}
