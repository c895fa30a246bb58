// Keeps the commands of a run from reaching a real server. A run's own write to a real socket is
// refused. But a client that is connecting, reconnecting or busy only queues the command, and writes
// it after the test. So real connections stay guarded, and one is blocked at its next write if
// - that write comes from a callback which a run left behind,
// - its client object was changed by a run (`clients.ts`), or
// - it was busy during a test, and has no client object to show that the test left it alone.
// Connections that a blocked one causes (`causes.ts`) are blocked too. All others are unaffected.

import { AsyncResource } from 'node:async_hooks'
import { ChildProcess } from 'node:child_process'
import { Socket } from 'node:net'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseSocketArgs, type SocketOptions } from '../../shared/sockets/socket-options.ts'
import { isCalledByLoader } from '../module-loaders.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { readPrivateField } from '../node/node-network.ts'
import { SocketHandle } from '../node/socket-handle.ts'
import { wrap } from '../node/wrappers.ts'
import { getActiveOwner, getCurrentOwner, isTrackingOwners } from '../run/ownership.ts'
import { captureStack, listUserAndPackageFrames, toolFiles } from '../stack-frames.ts'
import { WeakList } from '../weak-list.ts'
import {
  attributeHandle,
  findCausingConnection,
  isCausedByRun,
  openConnection,
  watchBoundCallbacks,
} from './causes.ts'
import { listClientSockets, listClients, trackClients } from './clients.ts'
import { failIfDiscarded, warnOfDiscardedWrite } from './discarded-writes.ts'
import {
  closeIncomingConnection,
  createFailingOptions,
  isHermetic,
  reportRefusal,
} from './hermetic-mode.ts'
import { isHttp2Session, listActiveHandles, listMissingInternals } from './node-internals.ts'
import { internalFolders, internalSockets, RealConnection } from './real-connection.ts'

/** An `import` would also evaluate the module's lazy exports. */
const { TLSSocket } = libraryRequire('node:tls') as typeof import('node:tls')

/** The undocumented fields of a socket. `_parent` is the plain socket below a TLS socket. */
type NodeSocket = Socket & { _handle?: object | null; _parent?: Socket | null; server?: unknown }

export const realClientAdvice =
  'Nothing was sent, and that client stays blocked, since it may hold commands of the test. Create clients inside the test body or a node, or run their module with program() from lightcone/host.'

const connections = new WeakList<RealConnection>()
const connectionsBySocket = new WeakMap<Socket, RealConnection>()

/** The clients that a run has changed. */
export const usedClients = new WeakSet<object>()

/** The clients that existed during a test. */
export const watchedClients = new WeakSet<object>()

/** The connections that a run of the current test has tried to use. */
export const usedConnections = new Set<RealConnection>()

/**
 * For each address that runs dialled in vain, the frame that did so, if that may be a lazy client
 * which keeps the commands until its next connection.
 */
export const lazyCallers = new Map<string, string>()

export function formatAddress({ path, host, port }: SocketOptions): string {
  return path || `${host || 'localhost'}:${port}`
}

/** Returns the file, line and column of the code that is opening a socket. */
export function findCaller(): string {
  return /[^ (]+:\d+:\d+/.exec(listUserAndPackageFrames(captureStack())[0] ?? '')?.[0] ?? ''
}

export function findConnection(socket: NodeSocket): RealConnection | undefined {
  if (socket._handle instanceof SocketHandle) return undefined
  return connectionsBySocket.get(socket) ?? connectionsBySocket.get(socket._parent ?? socket)
}

function addConnection(socket: Socket, address: string, cause?: RealConnection): RealConnection {
  const connection = new RealConnection(socket, address, cause)
  connections.add(connection)
  connectionsBySocket.set(socket, connection)
  return connection
}

/** Includes the connections that were opened before lightcone was loaded. */
export function listConnections(): RealConnection[] {
  const handles = listActiveHandles()
  const childPipes = handles.flatMap((it): unknown[] =>
    it instanceof ChildProcess ? it.stdio : [],
  )
  for (const socket of handles.filter((it): it is NodeSocket => it instanceof Socket)) {
    const { remoteAddress, remotePort, server, _handle: handle } = socket
    const isStandardStream = 'fd' in socket || childPipes.includes(socket)
    if (server || !handle || isStandardStream || internalSockets.has(socket)) continue
    const address = remoteAddress ? `${remoteAddress}:${remotePort}` : 'a server'
    const known = findConnection(socket)
    const connection = known ?? addConnection(socket, address)
    connection.predatesGuard ||= known === undefined
    attributeHandle(handle, connection)
  }
  return connections.list()
}

function trackConnect(socket: NodeSocket, address: string): RealConnection {
  const previous = connectionsBySocket.get(socket) ?? findCausingConnection()
  const connection = addConnection(socket, address, previous)
  if (isCausedByRun()) connection.block()
  if (lazyCallers.has(address) && lazyCallers.get(address) === findCaller())
    connection.unverifiedActivity = 'connecting'
  if (socket._handle) attributeHandle(socket._handle, connection)
  return connection
}

export function hasClientAmong(candidates: WeakSet<object>, connection: RealConnection): boolean {
  return listClients()
    .filter((client) => candidates.has(client))
    .some((client) => listClientSockets(client).some((it) => findConnection(it) === connection))
}

/** Decides on a write that happens after a test. */
function mayComeFromRun(connection: RealConnection): boolean {
  const { isClientChecked, unverifiedActivity, wasInHttpRequest } = connection
  connection.isClientChecked = true
  connection.unverifiedActivity = null
  if (isCausedByRun() || (!isClientChecked && hasClientAmong(usedClients, connection))) return true
  if (unverifiedActivity === null) return false
  // A client that writes on request, and not in answer to its server, was not waiting after all.
  const mayAnswerServer =
    findCausingConnection()?.group === connection.group ||
    (connection.predatesGuard && connection.activity === null)
  if (unverifiedActivity === 'waiting' && !mayAnswerServer) return false
  // A WebSocket has no queue, so the code around it keeps one.
  return wasInHttpRequest || !hasClientAmong(watchedClients, connection)
}

/**
 * Refuses the test if a run is using a real socket, and returns whether to drop the call. Throws
 * nothing, since clients do not expect that of a write.
 */
function refuseUseInRun(socket: NodeSocket): boolean {
  const node = (getCurrentOwner() ?? getActiveOwner()) as Incarnation | null
  if (node === null || socket._handle instanceof SocketHandle) return false
  const connection = findConnection(socket)
  if (connection !== undefined) usedConnections.add(connection)
  else if (!socket._handle) return false
  // The command `tsx` reports each loaded module to its parent process, and needs no reply.
  else if (isCalledByLoader()) return true
  node.refuse('used a socket from outside the run', realClientAdvice)
  return true
}

const isInternalAddress = (address: string) =>
  internalFolders.some((folder) => address.startsWith(folder))

/** Handles with a lower id were created before lightcone was loaded. */
const firstAsyncId = new AsyncResource('lightcone').asyncId()

/**
 * An unreferenced Unix socket from before lightcone is in no list, and has no address. Nor has a
 * child's input, which is not readable, its other pipes, which Node.js listens to, or a runner's socket.
 */
function isEarlyUnixSocket(socket: NodeSocket): boolean {
  const isEarly = Object(socket._handle).getAsyncId?.() < firstAsyncId
  if (!isEarly || !(socket.readable || socket.allowHalfOpen)) return false
  const isChildPipe = socket.listeners('close').some((it) => String(it).includes('maybeClose'))
  return !isChildPipe && !toolFiles.test(findCaller().replaceAll('\\', '/'))
}

/**
 * Closes a connection that predates the hermetic mode, such as one in the pool of `fetch`. Returns
 * whether the socket is one.
 */
function closeEarlierConnection(socket: NodeSocket): boolean {
  if (socket._handle instanceof SocketHandle || 'fd' in socket) return false
  if (socket.server) {
    closeIncomingConnection(socket)
    return true
  }
  const address =
    findConnection(socket)?.address ??
    socket.remoteAddress ??
    (isEarlyUnixSocket(socket) ? 'a Unix socket' : undefined)
  if (address === undefined || isInternalAddress(address)) return false
  socket.destroy(reportRefusal(`a real connection to ${address}`))
  return true
}

/** Returns whether a write may go to a socket. */
function admitWrite(socket: Socket): boolean {
  if (refuseUseInRun(socket)) return false
  if (isHermetic && closeEarlierConnection(socket)) return false
  const connection = findConnection(socket)
  if (connection === undefined) return true
  if (!connection.isBlocked && mayComeFromRun(connection)) connection.block()
  if (connection.isBlocked) warnOfDiscardedWrite(connection)
  connection.recordWrite()
  return !connection.isBlocked
}

/** HTTP/2 writes to the native handle, so the classes of its sessions and streams are guarded. */
function guardHttp2(instance: object, method: 'request' | 'write' | 'end'): void {
  wrap(Object.getPrototypeOf(instance), method, {
    apply(original, self: { readonly session?: object }, args) {
      const socket = readPrivateField(self.session ?? self, 'socket') as Socket | undefined
      if (socket !== undefined && !admitWrite(socket)) {
        if (method !== 'request') return self
        if (isHermetic && socket.errored) throw socket.errored
        throw new UsageError(`A simulated test has used this HTTP/2 client. ${realClientAdvice}`)
      }
      const stream = Reflect.apply(original, self, args)
      if (method === 'request')
        for (const name of ['write', 'end'] as const) guardHttp2(stream, name)
      return stream
    },
  })
}

let isInstalled = false

/** Probed when lightcone loads, before a test can mock Node's modules. */
export const missingInternals: string[] = []

/** Must precede `wrapNet`, which passes on only the `connect` calls from outside all nodes. */
export function guardRealSockets(): void {
  if (isInstalled) return
  isInstalled = true
  const { prototype } = Socket
  watchBoundCallbacks()
  trackClients((client) => {
    if (isHttp2Session(client)) guardHttp2(client, 'request')
  })
  // One probe creates an HTTP/2 session, so sessions from before lightcone are guarded too.
  missingInternals.push(...listMissingInternals())
  prototype.connect = new Proxy(prototype.connect, {
    apply(original, socket, args) {
      const open = () => Reflect.apply(original, socket, args)
      if (isTrackingOwners() || internalSockets.has(socket)) return open()
      // `net.connect` passes its normalized arguments as one array.
      const address = formatAddress(parseSocketArgs(args.flat())[0])
      if (!isHermetic) return openConnection(trackConnect(socket, address), open)
      if (isInternalAddress(address)) return open()
      return Reflect.apply(original, socket, [createFailingOptions(address)])
    },
  })
  // This method starts a client's handshake, which PostgreSQL, MySQL and SMTP do on an open socket.
  wrap(TLSSocket.prototype, '_start', {
    apply(original, socket, args) {
      findConnection(socket)?.upgradeToTls(socket)
      return Reflect.apply(original, socket, args)
    },
  })
  // A corked or busy socket buffers these calls, and a listener would run after the test.
  for (const name of ['write', 'end', 'destroy', 'on', 'addListener', 'prependListener'])
    wrap(prototype, name, {
      apply(original, socket, args) {
        const isWrite = name === 'write' || name === 'end'
        const connection = findConnection(socket)
        if ((isWrite || connection !== undefined) && refuseUseInRun(socket)) return socket
        const hasDataAndCallback = isWrite && args.length > 1 && typeof args.at(-1) === 'function'
        if (connection !== undefined && hasDataAndCallback)
          args.push(failIfDiscarded(connection, args.pop()))
        return Reflect.apply(original, socket, args)
      },
    })
  // All data of a real socket passes through this method.
  wrap(prototype, '_writeGeneric', {
    apply(original, socket, args) {
      if (admitWrite(socket)) return Reflect.apply(original, socket, args)
      return args.at(-1)(socket.errored)
    },
  })
  listConnections()
}
