// Node's locks and broadcast channels belong to the real process: a lock outlives its node and its
// run, and a message arrives after the run. Its `localStorage` is a real file, and its
// `sessionStorage` would be shared by all nodes and runs. A test's own replacements are left alone.

import workerThreads from 'node:worker_threads'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { findCurrentNode, type Incarnation } from '../run/incarnation.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { type VirtualFunction, wrap, wrapFunctions, wrapGetter } from './wrappers.ts'

const advice = 'Replace it with a fake (see docs/recipes/browser-tabs.md).'

const createRefusal = (api: string) => (node: Incarnation) => {
  throw node.refuse(`used ${api}`, advice)
}

const refuseLocks = createRefusal('navigator.locks')
const refuseChannel = createRefusal('BroadcastChannel')

/** The channel is from outside the run, and the test may not depend on its messages. */
const postMessage: VirtualFunction = (_node, _args, callOriginal) => {
  emitDiagnostic({
    code: 'not-simulated',
    subject: 'BroadcastChannel',
    message: `a node posted to a real BroadcastChannel, whose messages arrive only after the run. ${advice}`,
  })
  return callOriginal()
}

const refuseStorage = createRefusal("Node's localStorage")

/** Returns a view that calls `onAccess` before each use of a storage's properties. */
function watchProperties(storage: Storage, onAccess: (isChange: boolean) => void): Storage {
  const watch =
    <Args extends unknown[], Result>(isChange: boolean, access: (...args: Args) => Result) =>
    (...args: Args) => {
      onAccess(isChange)
      return access(...args)
    }
  return new Proxy<Storage>(storage, {
    get: watch(false, (target, key) => {
      const value = Reflect.get(target, key)
      // The native methods reject a proxy as their receiver.
      return typeof value === 'function' && key !== 'constructor' ? value.bind(target) : value
    }),
    has: watch(false, Reflect.has),
    ownKeys: watch(false, Reflect.ownKeys),
    getOwnPropertyDescriptor: watch(false, Reflect.getOwnPropertyDescriptor),
    set: watch(true, (target, key, value) => Reflect.set(target, key, value)),
    defineProperty: watch(true, Reflect.defineProperty),
    deleteProperty: watch(true, Reflect.deleteProperty),
  })
}

/** Packages test for `localStorage` and read their settings, so only changes are refused. */
function refuseChange(isChange: boolean): void {
  const node = isChange ? findCurrentNode() : null
  if (node !== null) refuseStorage(node)
}

/**
 * Each incarnation has its own items, at first a copy of those from outside all runs. Node.js cannot
 * create a further storage, so the returned function swaps in the items of the running code.
 */
function createItemSwapper(storage: Storage): () => void {
  const { clear, getItem, key, setItem } = Storage.prototype
  const outside = {}
  const items = new WeakMap<object, (readonly [string, string])[]>()
  let holder: object = outside
  return () => {
    const owner = getCurrentOwner() ?? outside
    if (owner === holder) return
    const keys = Array.from({ length: storage.length }, (_, index) => key.call(storage, index)!)
    items.set(
      holder,
      keys.map((name) => [name, getItem.call(storage, name)!]),
    )
    holder = owner
    clear.call(storage)
    for (const item of items.get(owner) ?? items.get(outside)!) setItem.call(storage, ...item)
  }
}

let hasWrappedStorages = false

/** `localStorage` exists only with `--localstorage-file`. */
function wrapStorages(): void {
  const { Storage, sessionStorage: session } = globalThis
  if (hasWrappedStorages || !String(Storage).includes('[native code]')) return
  hasWrappedStorages = true
  const views = new Map<Storage, Storage>()
  wrapGetter(globalThis, 'localStorage', (_node, storage: unknown) =>
    storage instanceof Storage
      ? getOrCreate(views, storage, () => watchProperties(storage, refuseChange))
      : storage,
  )
  const swapItems = createItemSwapper(session)
  // Outside nodes too, because a module may keep it.
  const sessionView = watchProperties(Object(session), swapItems)
  if (session instanceof Storage) globalThis.sessionStorage = sessionView
  for (const name of ['getItem', 'key', 'setItem', 'removeItem', 'clear'])
    wrap(Storage.prototype, name, {
      apply(original, self, args) {
        const isSession = self === session || self === sessionView
        if (isSession) swapItems()
        else refuseChange(name !== 'getItem' && name !== 'key')
        return Reflect.apply(original, isSession ? session : self, args)
      },
    })
}

export function refuseBrowserApis(): void {
  wrapStorages()
  wrapFunctions(Object.getPrototypeOf(workerThreads.locks), 'navigator.locks.', {
    request: refuseLocks,
    query: refuseLocks,
  })
  const { BroadcastChannel: original } = workerThreads
  wrapFunctions(original.prototype, 'BroadcastChannel.', { postMessage })
  wrap(workerThreads, 'BroadcastChannel', {
    construct(target, args, newTarget) {
      const node = findCurrentNode()
      return node === null ? Reflect.construct(target, args, newTarget) : refuseChannel(node)
    },
  })
  if (Object.is(globalThis.BroadcastChannel, original))
    Reflect.set(globalThis, 'BroadcastChannel', workerThreads.BroadcastChannel)
}
