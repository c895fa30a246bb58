// Node's locks and broadcast channels belong to the real process: a lock outlives its node and its
// run, and a message arrives after the run. Its `localStorage` is a real file. A test's own
// replacements of them are left alone.

import workerThreads from 'node:worker_threads'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { findCurrentNode, type Incarnation } from '../run/incarnation.ts'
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

/** It exists only with `--localstorage-file`. `sessionStorage` has the same class, but no file. */
function refuseLocalStorage(): void {
  const { Storage, sessionStorage } = globalThis
  if (!String(Storage).includes('[native code]')) return
  // An assignment to a property writes too, so a node must not get the object.
  wrapGetter(globalThis, 'localStorage', (node, storage: unknown) =>
    storage instanceof Storage ? refuseStorage(node) : storage,
  )
  const change: VirtualFunction = (node, _args, callOriginal, storage) =>
    storage === sessionStorage ? callOriginal() : refuseStorage(node)
  wrapFunctions(Storage.prototype, 'Storage.', {
    setItem: change,
    removeItem: change,
    clear: change,
  })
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
