// Finds the client objects behind a socket, without knowing any library. Nearly every client and
// pool extends `EventEmitter`, refers to its sockets, and keeps its queue in a field. A slice of a
// test's runs is one macrotask, so if such an object has grown meanwhile, a run has used it.

import { EventEmitter } from 'node:events'
import { Server, Socket } from 'node:net'
import { Stream } from 'node:stream'
import { setImmediate } from 'node:timers'
import { types } from 'node:util'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { increment } from '../../../simulator/data/collections.ts'
import { isDeterminismGuardActive } from '../../../simulator/simulation/determinism-guard.ts'
import { emulatedEmitterBrand } from '../../shared/builtins/emulated-emitter-brand.ts'
import { wrap } from '../node/wrappers.ts'
import { listPrivateFields } from '../report/hidden-values.ts'
import { isTrackingOwners } from '../run/ownership.ts'
import { WeakList } from '../weak-list.ts'
import { findRelatedConnection } from './causes.ts'
import { isHermetic } from './hermetic-mode.ts'

/** An `import` would also evaluate the module's lazy exports. */
const { Agent } = libraryRequire('node:http') as typeof import('node:http')

/** Reaches `client.queue.items`. */
const queueDepthMax = 2

/** Reaches `pool.connections.items[0].connection`, which has the socket. */
const socketOwnerDepthMax = 4

const clients = new WeakList<object>()

/**
 * A new `WeakRef` is strong until its task ends, so recording each emitter that a handler creates
 * would retain every run of a campaign. A client that outlives its run is among the first of its class.
 */
const handlerClientsPerClassMax = 4
const handlerClientCounts = new Map<string, number>()

/** Unaffected by fake timers that a test installs later. */
const realSetImmediate = setImmediate

function isOverHandlerLimit(emitter: object): boolean {
  if (!isDeterminismGuardActive()) return false
  if (handlerClientCounts.size === 0) realSetImmediate(() => handlerClientCounts.clear())
  return increment(handlerClientCounts, emitter.constructor.name) > handlerClientsPerClassMax
}

/** Records the possible clients that are created outside inline runs and programs. */
export function trackClients(onCreated: (client: object) => void): void {
  // The constructor of `EventEmitter` calls this function.
  wrap(EventEmitter, 'init', {
    apply(original, emitter: object, args) {
      const isSimulated = isTrackingOwners() || emulatedEmitterBrand in emitter
      if (!isHermetic && !isSimulated && mayBeClient(emitter) && !isOverHandlerLimit(emitter)) {
        clients.add(emitter)
        onCreated(emitter)
      }
      return Reflect.apply(original, emitter, args)
    },
  })
}

/**
 * A client may mix `EventEmitter` in, with its `constructor`, as ioredis does. An `http.Agent` is
 * safe to share, since each node has its own pools in it.
 */
function mayBeClient(emitter: object): boolean {
  return (
    Object.getPrototypeOf(emitter) !== EventEmitter.prototype &&
    ![Stream, Server, Agent].some((type) => emitter instanceof type)
  )
}

export const listClients = (): object[] => clients.list()

/** A client may drop its socket between two attempts to connect. */
const failedSockets = new WeakMap<object, Socket>()

export function listClientSockets(client: object): Socket[] {
  const values = [...takeSnapshot([client], socketOwnerDepthMax).values()].flat()
  return [...values, failedSockets.get(client)].filter(isData).filter((it) => it instanceof Socket)
}

/** From now on, links each client to the socket whose failure it reports. */
export function watchFailures(): void {
  wrap(EventEmitter.prototype, 'emit', {
    apply(original, emitter: object, args) {
      const socket = args[0] === 'error' ? findRelatedConnection()?.socket : undefined
      if (socket?.destroyed) failedSockets.set(emitter, socket)
      return Reflect.apply(original, emitter, args)
    },
  })
}

/** The values of all objects near some clients, at one moment. */
type Snapshot = ReadonlyMap<object, readonly unknown[]>

/**
 * Returns a function that lists the clients which have gained a value since this call. A process
 * may have a thousand that share their objects, so those are read once for all of them.
 */
export function watchClients(watched: readonly object[]): () => object[] {
  const before = takeSnapshot(watched, queueDepthMax)
  return () => {
    const changed = findChangedObjects(before)
    return watched.filter((client) => changed.has(client) && hasGrown(client, before))
  }
}

/** Includes the objects that lead to a changed one. */
function findChangedObjects(before: Snapshot): Set<unknown> {
  const changed = new Set<unknown>()
  for (const [object, values] of before) {
    const current = listValues(object)
    if (current.length !== values.length || current.some((it, index) => it !== values[index]))
      changed.add(object)
  }
  for (let depth = 0; depth < queueDepthMax; depth++)
    for (const [object, values] of before)
      if (values.some((it) => changed.has(it))) changed.add(object)
  return changed
}

function hasGrown(client: object, snapshot: Snapshot): boolean {
  const before = [...takeSnapshot([client], queueDepthMax, snapshot).values()].flat()
  const after = [...takeSnapshot([client], queueDepthMax).values()].flat()
  const known = new Set(before)
  // A changed number is a statistic, and a replaced array matters only for its items.
  const isNew = (value: unknown) =>
    !known.has(value) && typeof value !== 'number' && !Array.isArray(value)
  return after.length > before.length || after.some(isNew)
}

/** @param source An earlier snapshot, to read instead of the objects. */
function takeSnapshot(roots: readonly object[], depthMax: number, source?: Snapshot): Snapshot {
  const snapshot = new Map<object, readonly unknown[]>()
  let level = roots
  for (let depth = 0; depth <= depthMax; depth++) {
    const next: object[] = []
    for (const object of level) {
      if (snapshot.has(object)) continue
      const values = source?.get(object) ?? listValues(object)
      snapshot.set(object, values)
      for (const value of values) if (isData(value)) next.push(value)
    }
    level = next
  }
  return snapshot
}

function isData(value: unknown): value is object {
  const isShared = value === globalThis || value === process || value === console
  return typeof value === 'object' && value !== null && !isShared && !types.isProxy(value)
}

/** Runs no getters. Streams, timers and other handles lead to objects of the whole process. */
function listValues(object: object): unknown[] {
  const isOpaque = object instanceof Stream || 'hasRef' in object || types.isPromise(object)
  if (isOpaque || ArrayBuffer.isView(object) || types.isModuleNamespaceObject(object)) return []
  if (types.isMap(object)) return [...Map.prototype.entries.call(object)].flat()
  if (types.isSet(object)) return [...Set.prototype.values.call(object)]
  return [
    ...Reflect.ownKeys(object).map((key) => Object.getOwnPropertyDescriptor(object, key)?.value),
    ...listPrivateFields(object).map(([, value]) => value),
  ].filter((value) => value !== undefined && value !== null)
}
