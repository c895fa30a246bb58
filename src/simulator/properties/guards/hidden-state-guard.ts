// `alwaysStep` compares a copy of a view with the next view. Hidden state is not copied, so if it
// changes, a predicate that reads it from `before` compares the present with itself, and passes.
//
// A view may still hold an immutable value, or a core that its predicate leaves alone. So the
// predicate of such a view is called a second time, with proxies for the hidden parts of `before`.
// Each use of one is compared with the `Readings` of that part: it is accepted if it gives what it
// gave when the view was taken, refused if the part has changed, and otherwise causes a warning.

import { getOrCreate } from '../../data/collections.ts'
import { isUnreadable, mayHideState } from '../../data/hidden-state.ts'
import { classify, createEmpty, type Fields, isObject, setField } from '../../data/kind.ts'
import { readCode } from '../../data/source-text.ts'
import { findUnsupported } from '../../data/validate.ts'
import { emitDiagnostic } from '../../kernel/diagnostics.ts'
import { UsageError } from '../../kernel/errors.ts'
import {
  isBuiltInValue,
  listInheritedMembers,
  Readings,
  type Stability,
} from './hidden-state-readings.ts'

type Callable = (...args: unknown[]) => unknown

const advice = 'Read the values in the view, as in ({ core }) => core.term: see docs/cores.md.'

/** Checks how the predicate of one `alwaysStep` uses hidden state of its earlier view. */
export class HiddenStateGuard {
  private readonly property: string
  private isNeeded = false
  private readonly readings = new WeakMap<object, Readings>()
  /** The parts that views have held. Any other part of `before` is a copy. */
  private readonly inspected = new WeakSet<object>()
  /** By prototype, since a copy no longer shows which keys it has lost. */
  private readonly uncopiedKeys = new WeakMap<object, PropertyKey[]>()
  /** In the current check: what stands for each object of `before`, and the part behind each proxy. */
  private readonly masks = new Map<object, object>()
  private readonly proxied = new Map<unknown, { readonly part: object; readonly path: string }>()

  constructor(property: string) {
    this.property = property
  }

  /** Must see each view when it is taken. Returns it. */
  inspect<View>(view: View): View {
    if (!mayHideState(view)) return view
    this.isNeeded = true
    findUnsupported(view, (part, kind) => {
      if (kind === 'instance' || isUnreadable(part, kind)) this.inspectPart(part as object)
      return null
    })
    return view
  }

  /** @throws UsageError if `evaluate` uses hidden state of `before` that has changed. */
  check<View, Result>(before: View, evaluate: (before: View) => Result): Result {
    if (!this.isNeeded) return evaluate(before)
    this.masks.clear()
    this.proxied.clear()
    const masked = this.mask(before, 'before') as View
    const result = evaluate(before)
    try {
      evaluate(masked)
    } catch (error) {
      if (error instanceof UsageError) throw error
      // Reading a private field of a proxy or a copy throws this, but so may a lookup by identity.
      if (error instanceof TypeError) {
        for (const { part, path } of this.proxied.values()) this.reportUse(part, path, 'unknown')
        if (this.proxied.size === 0) this.warn("an object's identity or private fields")
      }
      // Anything else is an assertion that has noticed the copy, as by comparing identities.
    }
    return result
  }

  private inspectPart(part: object): void {
    const isShared = classify(part) === 'opaque'
    const fields = isShared ? Reflect.ownKeys(part) : listUncopiedKeys(part)
    if (!isShared) this.uncopiedKeys.set(Object.getPrototypeOf(part), fields)
    if (fields.length === 0 && !hidesState(part)) return
    if (this.inspected.has(part)) this.getReadings(part).update()
    else this.getReadings(part).addMembers(part, fields)
    this.inspected.add(part)
  }

  private getReadings(part: object): Readings {
    return getOrCreate(this.readings, part, () => new Readings())
  }

  private mask(value: unknown, path: string): unknown {
    if (typeof value === 'function') return this.maskFunction(value as Callable, path)
    if (!isObject(value)) return value
    if (this.masks.has(value)) return this.masks.get(value)
    if (hidesState(value)) return this.maskHiddenPart(value, path)
    const kind = classify(value)
    if (kind === 'binary' || kind === 'date' || kind === 'opaque') return value
    const copy = createEmpty(value, kind)
    this.masks.set(value, copy)
    const maskMember = (member: unknown) => this.mask(member, `${path}[…]`)
    if (kind === 'set')
      for (const member of value as Set<unknown>) Set.prototype.add.call(copy, maskMember(member))
    if (kind === 'map')
      for (const [key, member] of value as Map<unknown, unknown>)
        Map.prototype.set.call(copy, maskMember(key), maskMember(member))
    for (const [key, field] of Object.entries(value))
      setField(copy as Fields, key, this.mask(field, `${path}.${key}`))
    for (const key of this.uncopiedKeys.get(Object.getPrototypeOf(value)) ?? [])
      Object.defineProperty(copy, key, { get: () => this.readMember(value, key, path) })
    return copy
  }

  private maskFunction(callable: Callable, path: string): Callable {
    const apply = (_: Callable, self: unknown, args: unknown[]) => {
      // Without a receiver, only the variables of its closure can change its result.
      const stability = this.getReadings(callable).checkCall('', args, () => callable(...args))
      this.reportUse(callable, `${path}()`, stability)
      return Reflect.apply(callable, self, args)
    }
    return new Proxy(callable, { apply })
  }

  private maskHiddenPart(part: object, path: string): object {
    if (isBuiltInValue(part) && !this.getReadings(part).hasChanged()) return part
    // The part itself may be frozen, and a proxy must then return its fields as they are.
    const proxy = new Proxy(Object.create(Object.getPrototypeOf(part)), {
      get: (_, key) => this.readMember(part, key, path),
      has: (_, key) => {
        this.reportUse(part, path, 'unknown')
        return key in part
      },
      ownKeys: () => {
        this.reportUse(part, path, 'unknown')
        return Reflect.ownKeys(part)
      },
      getOwnPropertyDescriptor: (_, key) => {
        const field = Object.getOwnPropertyDescriptor(part, key)
        return field && { ...field, configurable: true }
      },
    })
    this.masks.set(part, proxy)
    this.proxied.set(proxy, { part, path })
    return proxy
  }

  private readMember(part: object, key: PropertyKey, ownerPath: string): unknown {
    const path = `${ownerPath}.${String(key)}`
    const member: unknown = Reflect.get(part, key)
    if (key === 'constructor' || (key === Symbol.toPrimitive && member === undefined)) return member
    if (classify(part) === 'instance') {
      if (Object.prototype.propertyIsEnumerable.call(part, key) && typeof key === 'string')
        return this.mask(member, path)
      const isLost =
        isKeyOfWeakMap(part) || this.uncopiedKeys.get(Object.getPrototypeOf(part))?.includes(key)
      if (isLost && !this.inspected.has(part)) this.refuse(`${path}, which a copy lacks`)
    }
    // The copies of an instance without fields all behave alike.
    const isEmptyCopy = classify(part) === 'instance' && !this.inspected.has(part)
    const readings = this.getReadings(isEmptyCopy ? Object.getPrototypeOf(part) : part)
    if (typeof member !== 'function') {
      this.reportUse(part, path, readings.checkField(key))
      return this.mask(member, path)
    }
    return (...args: unknown[]) => {
      const originals = args.map((argument) => this.proxied.get(argument)?.part ?? argument)
      const call = () => member.apply(part, originals)
      this.reportUse(part, `${path}()`, readings.checkCall(key, originals, call))
      return this.mask(call(), `${path}()`)
    }
  }

  private reportUse(part: object, path: string, stability: Stability): void {
    if (stability === 'unchanged') return
    if (stability === 'changed' || this.getReadings(part).hasChanged())
      this.refuse(`${path}, whose hidden state has changed in place and cannot be copied`)
    this.warn(path)
  }

  private warn(use: string): void {
    emitDiagnostic({
      code: 'hidden-state',
      subject: this.property,
      message: `'${this.property}' uses ${use}, whose hidden state can be neither copied nor compared. The verdict holds only if no step changes that state in place. ${advice}`,
    })
  }

  private refuse(use: string): never {
    throw new UsageError(
      `Expected alwaysStep('${this.property}', …) to compare data, but its predicate uses ${use}. ${advice}`,
    )
  }
}

function hidesState(object: object): boolean {
  const kind = classify(object)
  if (kind !== 'instance') return isUnreadable(object, kind)
  const hasOnlyMethods = Object.keys(object).length === 0 && listInheritedMembers(object).length > 0
  return hasOnlyMethods || isKeyOfWeakMap(object)
}

function isKeyOfWeakMap(instance: object): boolean {
  const type: unknown = instance.constructor
  return typeof type === 'function' && readCode(type).includes('.get(this)')
}

/** Copies and comparisons leave out symbol keys and non-enumerable fields. */
function listUncopiedKeys(instance: object): PropertyKey[] {
  const copied = new Set<PropertyKey>(Object.keys(instance))
  return Reflect.ownKeys(instance).filter((key) => !copied.has(key))
}
