// Runs native addons in one real thread. The simulation blocks until each call has finished there,
// so the addon's callbacks and promises need no turn of the simulator's own event loop.

import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'

export interface AddonRequest {
  readonly path: string
  /** The folder of its package, whose loader can select the binary for the real machine. */
  readonly folder: string
  /** Without it, the result is the addon's {@link AddonMembers}. */
  readonly call?: { readonly name: string; readonly args: unknown[]; readonly hasCallback: boolean }
}

export interface AddonMembers {
  readonly functions: readonly string[]
  readonly constants: Record<string, unknown>
  /** Its enums and groups of functions. */
  readonly namespaces: Record<string, AddonMembers>
}

export interface AddonResult {
  readonly by: 'return' | 'throw' | 'resolve' | 'reject' | 'callback' | 'unsupported'
  /** For `callback`, its arguments; for `unsupported`, the reason. */
  readonly value: unknown
  /** The `code` of an error, which serialization drops. */
  readonly code?: unknown
  /** The arguments after the call, which may have filled buffers. */
  readonly args?: unknown[] | undefined
}

/** The thread's program. It is started from its text, so it must use nothing of this module. */
function serveAddons(load: NodeJS.Require): void {
  const { port, signal } = load('node:worker_threads').workerData
  const { serialize, deserialize } = load('node:v8')

  function loadAddon({ path, folder }: AddonRequest): Record<string, unknown> {
    try {
      return load(path)
    } catch (error) {
      load(folder)
      const prefix = folder + load('node:path').sep
      const binary = Object.keys(load.cache).find(
        (file) => file.startsWith(prefix) && file.endsWith('.node'),
      )
      if (binary === undefined) throw error
      return load(binary)
    }
  }

  function listMembers(addon: Record<string, unknown>): AddonMembers {
    const members = { functions: [] as string[], constants: {}, namespaces: {} }
    // The members of native objects are often not enumerable.
    for (const name of Object.getOwnPropertyNames(addon)) {
      const value = addon[name]
      if (typeof value === 'function') members.functions.push(name)
      else if (value?.constructor !== Object) Reflect.set(members.constants, name, value)
      else Reflect.set(members.namespaces, name, listMembers(value as typeof addon))
    }
    return members
  }

  function execute(
    request: AddonRequest,
    finish: (by: AddonResult['by'], value: unknown) => void,
  ): void {
    const addon = loadAddon(request)
    if (request.call === undefined) {
      finish('return', listMembers(addon))
      return
    }
    const { name, args, hasCallback } = request.call
    const callbacks = hasCallback ? [(...results: unknown[]) => finish('callback', results)] : []
    const member = name.split('.').reduce<object>((owner, key) => Reflect.get(owner, key), addon)
    const result = Reflect.apply(member as () => unknown, addon, [...args, ...callbacks])
    if (result instanceof Promise)
      result.then(
        (value) => finish('resolve', value),
        (error) => finish('reject', error),
      )
    else if (!hasCallback) finish('return', result)
  }

  function encode(result: AddonResult): Buffer {
    try {
      const bytes = serialize(result)
      if (deserialize(bytes).value?.constructor === result.value?.constructor) return bytes
    } catch {
      // The value has a function or a native pointer.
    }
    return serialize({ by: 'unsupported', value: 'its result is not plain data' })
  }

  port.on('message', (bytes: Uint8Array) => {
    const request: AddonRequest = deserialize(bytes)
    let isFinished = false
    const finish = (by: AddonResult['by'], value: unknown) => {
      if (isFinished) return
      isFinished = true
      const code = value instanceof Error ? Reflect.get(value, 'code') : undefined
      port.postMessage(encode({ by, value, code, args: request.call?.args }))
      Atomics.store(signal, 0, 1)
      Atomics.notify(signal, 0)
    }
    try {
      execute(request, finish)
    } catch (error) {
      finish('throw', error)
    }
  })
}

export const CALL_TIMEOUT_SECONDS = 120

interface Thread {
  readonly port: MessagePort
  /** Becomes 1 when the result has been posted. */
  readonly signal: Int32Array
}

/** A thread whose call timed out or was interrupted is not reused: its result may still arrive. */
let idleThread: Thread | null = null

function startThread(): Thread {
  const { port1, port2 } = new MessageChannel()
  const signal = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  new Worker(`(${serveAddons})(require)`, {
    eval: true,
    execArgv: [],
    workerData: { port: port2, signal },
    transferList: [port2],
  }).unref()
  return { port: port1, signal }
}

/** Takes a serialized request, and returns the serialized result, or `null` after a timeout. */
export function callAddonThread(request: Uint8Array): Uint8Array | null {
  return withoutDeterminismGuard(() => {
    const thread = idleThread ?? startThread()
    idleThread = null
    const { port, signal } = thread
    Atomics.store(signal, 0, 0)
    port.postMessage(request)
    // The notification for the previous call can come late, and wake this one early.
    while (Atomics.load(signal, 0) === 0)
      if (Atomics.wait(signal, 0, 0, CALL_TIMEOUT_SECONDS * 1_000) === 'timed-out') return null
    idleThread = thread
    return receiveMessageOnPort(port)!.message
  })
}
