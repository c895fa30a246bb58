// Some built-ins await in native code, and V8 calls no promise hook when they continue. It does
// restore their async context, so these wrappers put the calling node there.

import type { Incarnation } from '../node/incarnation.ts'
import { type AnyFunction, trapCallsInNodes, wrap } from '../node/wrappers.ts'
import { getCurrentOwner, noteUnhookedCallback, unhookedOwner } from '../run/ownership.ts'

function callWithOwner(original: AnyFunction, self: unknown, args: unknown[]): object {
  const node = getCurrentOwner() as Incarnation
  const promise = unhookedOwner.run(node, () => Reflect.apply(original, self, args))
  // No hook sees the waits either, so the result stands for the work that remains.
  node.continuations?.add(promise)
  return promise
}

/** An iterator that keeps returning one promise would loop without any sign that it runs. */
const fromAsync = trapCallsInNodes((original, self, [items, ...rest]) => {
  const iterate = () => {
    const iterator = (items as AsyncIterable<unknown>)[Symbol.asyncIterator]()
    const next = () => {
      noteUnhookedCallback()
      return iterator.next()
    }
    return { next, return: iterator.return?.bind(iterator) }
  }
  const counted = Object(items)[Symbol.asyncIterator] ? { [Symbol.asyncIterator]: iterate } : items
  return callWithOwner(original, self, [counted, ...rest])
})

export function wrapUnhookedCallbacks(realm = globalThis): void {
  const keepOwner = trapCallsInNodes(callWithOwner)
  const { prototype } = Reflect.get(realm, 'AsyncDisposableStack')
  wrap(realm.Array, 'fromAsync', fromAsync)
  wrap(prototype, 'disposeAsync', keepOwner)
  prototype[Symbol.asyncDispose] = prototype.disposeAsync
  wrap(Reflect.get(realm, 'WebAssembly') ?? {}, 'promising', {
    apply: (original, self, args) => new Proxy(Reflect.apply(original, self, args), keepOwner),
  })
}
