import { types } from 'node:util'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { asProgram, leaveProgram } from '../programs/program-caller.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { isMock } from '../values.ts'

interface ProxyHandlers {
  /** Returns what the caller sees of a property. */
  read(key: string | symbol, value: unknown): unknown
  /** Called before a property is read. */
  prepareRead(key: string | symbol): void
  write(key: string | symbol, value: unknown): boolean
  call(args: unknown[]): unknown
  construct(args: unknown[], newTarget: object): object
}

/** Creates a proxy with the class and the keys of `target`, which may be frozen or a module. */
export function createProxy(target: object, handlers: ProxyHandlers): object {
  const views = new Map<PropertyKey, Map<unknown, unknown>>()
  const read = (key: string | symbol) => leaveProgram(() => readView(key))
  function readView(key: string | symbol): unknown {
    handlers.prepareRead(key)
    const value: unknown = Reflect.get(target, key)
    const program = asProgram(getCurrentOwner())
    const assigned = program?.assignedFunctions.find(target, key, value)
    if (assigned) return assigned.value
    if (value === undefined && typeof key === 'string') program?.boundary.noteMissingMember(key)
    if (isLocalProperty(target, key, value)) return value
    const byValue = getOrCreate(views, key, () => new Map())
    const view = byValue.get(value) ?? handlers.read(key, value)
    if (!byValue.has(value) && types.isProxy(view)) byValue.set(value, view)
    return view
  }
  // A proxy must report the frozen properties of its own target unchanged, so it gets a blank one.
  const blank = typeof target === 'function' ? Object.bind(null) : Array.isArray(target) ? [] : {}
  return new Proxy(blank, {
    get: (_, key) => read(key),
    set: (_, key, value) => leaveProgram(() => handlers.write(key, value)),
    has: (_, key) => key in target,
    ownKeys: () => Reflect.ownKeys(target),
    getPrototypeOf: () => Reflect.getPrototypeOf(target),
    defineProperty: (_, key, field) =>
      leaveProgram(() =>
        typeof field.value === 'function' && asProgram(getCurrentOwner())
          ? handlers.write(key, field.value)
          : Reflect.defineProperty(target, key, field),
      ),
    deleteProperty: (_, key) => Reflect.deleteProperty(target, key),
    getOwnPropertyDescriptor(_, key) {
      const field = Reflect.getOwnPropertyDescriptor(target, key)
      if (field === undefined) return undefined
      const configurable = !(Array.isArray(target) && key === 'length')
      return 'value' in field
        ? { ...field, value: read(key), writable: true, configurable }
        : { ...field, get: () => read(key), configurable }
    },
    apply: (_, _receiver, args) => leaveProgram(() => handlers.call(args)),
    construct: (_, args, newTarget) => leaveProgram(() => handlers.construct(args, newTarget)),
  })
}

/** Whether a property belongs to the language or to a mock, rather than to the fake's API. */
function isLocalProperty(target: object, key: string | symbol, value: unknown): boolean {
  if (key === 'constructor') return true
  if (Array.isArray(target)) return key in Array.prototype
  if (typeof target !== 'function') return key in {} && value === Reflect.get({}, key)
  if (key === 'prototype' || key in Function.prototype) return true
  return isMock(target) && /^(?:_|mock|getMock)/.test(String(key))
}
