// Wraps global functions so that they are virtual inside a node of a `simulated()` test, and
// unchanged elsewhere. The wrappers stay installed for the life of the process, because libraries
// keep references to functions such as `Date.now` when they are loaded.

import {
  enforceDeterminismGuard,
  selfGuardingGlobals,
  setSelfGuardingGlobals,
} from '../../../simulator/simulation/determinism-guard.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { findCurrentNode, type Incarnation } from './incarnation.ts'

export type AnyFunction = (...args: never[]) => unknown

/**
 * The version of a function that nodes get. `callOriginal` calls the original with `args`, which
 * may be changed first.
 */
export type VirtualFunction = (
  node: Incarnation,
  args: never,
  callOriginal: () => unknown,
  self: never,
) => unknown

/** Weak, because a wrapper in one of Jest's sandboxes retains that whole test file. */
const wrappers = new WeakSet<object>()

/**
 * Wraps functions of an object, except those that are missing or already wrapped. Calling it again
 * also wraps functions that something else has installed since, such as fake timers.
 * @param prefix The object's path, such as `Math.`, by which the determinism guard knows them.
 * @param observe Is called before each call, also outside nodes.
 */
export function wrapFunctions(
  owner: object,
  prefix: string,
  functions: Readonly<Record<string, VirtualFunction>>,
  observe?: () => void,
): void {
  for (const [name, virtual] of Object.entries(functions))
    wrap(owner, name, {
      apply(original, self, args) {
        observe?.()
        const node = findCurrentNode()
        if (node !== null)
          return virtual(
            node,
            args as never,
            () => Reflect.apply(original, self, args),
            self as never,
          )
        if (selfGuardingGlobals) enforceDeterminismGuard(prefix + name)
        return Reflect.apply(original, self, args)
      },
    })
}

/** Replaces a function by a proxy, which keeps its properties, such as `util.promisify.custom`. */
export function wrap(owner: object, name: string, handler: ProxyHandler<AnyFunction>): void {
  const original: unknown = Reflect.get(owner, name)
  if (typeof original !== 'function' || wrappers.has(original)) return
  const wrapper = new Proxy(original as AnyFunction, handler)
  if (Reflect.set(owner, name, wrapper)) wrappers.add(wrapper)
}

/** Returns a handler for `wrap` that adds no stack frame outside nodes. */
export function trapCallsInNodes(
  apply: (original: AnyFunction, self: unknown, args: unknown[]) => unknown,
): ProxyHandler<AnyFunction> {
  return Object.defineProperty({}, 'apply', { get: () => getCurrentOwner() && apply })
}

/** Replaces a getter. Inside a node, `virtual` gets the original's result and the receiver. */
export function wrapGetter(
  owner: object,
  name: string,
  virtual: (node: Incarnation, original: never, self: never) => unknown,
): void {
  const original = Object.getOwnPropertyDescriptor(owner, name)?.get
  if (original === undefined || wrappers.has(original)) return
  function get(this: never) {
    const node = getCurrentOwner() as Incarnation | null
    const value = original!.call(this)
    return node === null ? value : virtual(node, value as never, this)
  }
  wrappers.add(get)
  Object.defineProperty(owner, name, { get })
}

/**
 * Runs `work` with the wrappers in place of the traps of the determinism guard, which otherwise
 * makes real clocks and random sources throw during a run. `selfGuardingGlobals` lists the
 * functions that the guard leaves in place.
 */
export function keepWrappers<Result>(work: () => Result): Result {
  setSelfGuardingGlobals(wrappers)
  try {
    return work()
  } finally {
    setSelfGuardingGlobals(undefined)
  }
}
