// Node's locks and broadcast channels belong to the real process: a lock outlives its node and its
// run, and a message arrives after the run. Its `localStorage` is a real file, and its
// `sessionStorage` would outlive a run. A test's own replacements of them are left alone.

import workerThreads from 'node:worker_threads'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { findCurrentNode, type Incarnation } from '../node/incarnation.ts'
import { type VirtualFunction, wrap, wrapFunctions, wrapGetter } from '../node/wrappers.ts'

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

/** Returns a view in which nodes can read the properties of a storage, but not change them. */
function guardProperties(storage: Storage): Storage {
  const guard =
    <Args extends unknown[]>(change: (...args: Args) => boolean) =>
    (...args: Args) => {
      const node = findCurrentNode()
      return node === null ? change(...args) : refuseStorage(node)
    }
  return new Proxy(storage, {
    get(target, key) {
      const value = Reflect.get(target, key)
      // The native methods reject a proxy as their receiver.
      return typeof value === 'function' ? value.bind(target) : value
    },
    set: guard((target, key, value) => Reflect.set(target, key, value)),
    defineProperty: guard(Reflect.defineProperty),
    deleteProperty: guard(Reflect.deleteProperty),
  })
}

/** It exists only with `--localstorage-file`. `sessionStorage` has the same class, but no file. */
function refuseLocalStorage(): void {
  const { Storage, sessionStorage } = globalThis
  if (!String(Storage).includes('[native code]')) return
  // Packages test for it and read their settings, so only changes are refused.
  const views = new Map<Storage, Storage>()
  wrapGetter(globalThis, 'localStorage', (_node, storage: unknown) =>
    storage instanceof Storage
      ? getOrCreate(views, storage, () => guardProperties(storage))
      : storage,
  )
  const change: VirtualFunction = (node, _args, callOriginal, storage) =>
    storage === sessionStorage ? callOriginal() : refuseStorage(node)
  wrapFunctions(Storage.prototype, 'Storage.', {
    setItem: change,
    removeItem: change,
    clear: change,
  })
}

/** Returns a function that undoes all changes to `sessionStorage` since this call. */
export function saveSessionStorage(): () => void {
  const { Storage, sessionStorage: storage } = globalThis
  if (typeof Storage !== 'function' || !(storage instanceof Storage)) return () => {}
  const listItems = () =>
    Array.from({ length: storage.length }, (_, index) => {
      const key = storage.key(index)!
      return [key, storage.getItem(key)!] as const
    })
  const saved = listItems()
  return () => {
    if (equal(listItems(), saved)) return
    storage.clear()
    for (const [key, value] of saved) storage.setItem(key, value)
  }
}

export function refuseBrowserApis(): void {
  refuseLocalStorage()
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
