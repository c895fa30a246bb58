// Connects Node's own `net`, `tls` and `dns` to the simulated network. A host is a node's name.

import dns from 'node:dns'
import type { Server as HttpServer } from 'node:http'
import net, { type Server, type Socket } from 'node:net'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import { describeSocketTimeout } from '../../shared/describe/socket-activity.ts'
import { findNodeByAddress, resolveHostname, selectFamily } from '../../shared/sockets/addresses.ts'
import type { Endpoint } from '../../shared/sockets/endpoint.ts'
import { noteUnknownHost } from '../../shared/sockets/host-usage.ts'
import { sharesLocalhost } from '../../shared/sockets/port-owners.ts'
import type { SocketAddress } from '../../shared/sockets/ports.ts'
import {
  parseSocketArgs,
  readIntoBuffer,
  selectConnectPort,
  selectListenPort,
} from '../../shared/sockets/socket-options.ts'
import { connectSecurely, markSecure } from '../../shared/sockets/tls.ts'
import { noteMissingServer } from '../../shared/sockets/unsimulated-databases.ts'
import { createCodedError, createSocketError } from '../../shared/system-error.ts'
import { setInternalTimeout } from '../globals/timers.ts'
import { type Incarnation, importOrderAdvice } from '../node/incarnation.ts'
import { getPorts } from '../node/node-network.ts'
import { createAddressGetter, idleTimers, SocketHandle } from '../node/socket-handle.ts'
import { type VirtualFunction, wrap, wrapFunctions } from '../node/wrappers.ts'
import { realClientCheck } from '../real-sockets/real-client-check.ts'
import { getCurrentOwner, ignoreLeaks } from '../run/ownership.ts'
import { isolateGrpcStateOnce } from './grpc-state.ts'
import { guardOptions } from './option-guards.ts'
import { watchConnection } from './server-timeouts.ts'

/** An `import` would also evaluate the module's lazy exports. */
const tls = libraryRequire('node:tls') as typeof import('node:tls')

/** Virtual time until a name is resolved, or an unusable address is reported. */
const lookupLatency = ms(1)

type LookupCallback = (error: Error | null, ...results: unknown[]) => void

function lookUp(node: Incarnation, hostname: string, options: unknown, done: LookupCallback): void {
  if (node.run.purpose === 'discovery') return
  const resolved = resolveHostname(node.instance, hostname)
  if (resolved === null) noteUnknownHost(node.instance, hostname)
  const address = resolved && selectFamily(hostname, resolved, options)
  const found = { address, family: net.isIP(address ?? '') }
  node.scheduleWork(
    { name: 'dns.lookup', subject: String(hostname) },
    'socket',
    lookupLatency,
    () => {
      if (address === null) done(createSocketError('ENOTFOUND', 'getaddrinfo', { hostname }))
      else if (Object(options).all) done(null, [found])
      else done(null, address, found.family)
    },
  )
}

/** No name has a TXT record, in which gRPC looks for the configuration of a service. */
function resolveTxt(node: Incarnation, hostname: string, fail: (error: Error) => void): void {
  if (node.run.purpose === 'discovery') return
  node.scheduleWork(
    { name: 'dns.resolve', subject: String(hostname) },
    'socket',
    lookupLatency,
    () => fail(createSocketError('ENOTFOUND', 'queryTxt', { hostname })),
  )
}

/** gRPC creates one for each client, and makes no query with it. A native handle would be a leak. */
function createInertResolver({ prototype }: { readonly prototype: object }): object {
  isolateGrpcStateOnce()
  let servers: unknown[][] = []
  const handle = {
    getServers: () => servers,
    setServers(entries: unknown[][]) {
      servers = entries.map(([_family, address, port]) => [address, port])
      return 0
    },
    setLocalAddress() {},
    cancel() {},
  }
  return Object.assign(Object.create(prototype), { _handle: handle })
}

/** The key of an option of `connect`: a function that gets the socket and its `host:port`. */
export const socketObserver: unique symbol = Symbol('socketObserver')

const connect: VirtualFunction = (node, args: unknown[], _, socket: Socket) => {
  // `net.connect` passes its normalized arguments as one array.
  const [options, callback] = parseSocketArgs(args.flat())
  const { instance, run } = node
  const port = selectConnectPort(options)
  const hostname = (!options.path && options.host) || 'localhost'
  if (socket instanceof tls.TLSSocket)
    throw node.refuse('opened a real TLS socket', `Use tls.connect. ${importOrderAdvice}`)
  if (socket.destroyed) {
    Reflect.deleteProperty(socket, 'write')
    Object.assign(socket as Socket & { _undestroy(): void }, { _peername: null })._undestroy()
  }
  const handle = new SocketHandle(node, socket)
  if (options.onread) readIntoBuffer(socket, options.onread)
  if (callback) socket.once('connect', callback)
  Object.assign(socket, { connecting: true })
  Reflect.get(options, socketObserver)?.(socket, `${hostname}:${port}`)
  const dial = (error: Error | null, address: unknown) => {
    if (!socket.connecting || !node.isAlive) return
    const remote = { address: String(address), port }
    const peer = findNodeByAddress(instance, remote.address)
    if (error || peer === undefined) {
      noteMissingServer(port)
      const cause = error ?? createSocketError('EHOSTUNREACH', 'connect', remote)
      node.setTimer('socket', lookupLatency, () => socket.destroy(cause))
      return
    }
    const { localAddress } = options
    if (localAddress && findNodeByAddress(instance, localAddress) !== instance.id) {
      const cause = createSocketError('EADDRNOTAVAIL', 'bind', { address: localAddress })
      node.setTimer('socket', lookupLatency, () => socket.destroy(cause))
      return
    }
    const ports = getPorts(node)
    const from = options.localPort || ports.tcp.allocatePort()
    handle.attach(ports.connect(peer, remote, from, options.isSecure), from, remote)
  }
  const address = resolveHostname(instance, hostname)
  const target = findNodeByAddress(instance, address ?? '')
  const isToOtherNode = target !== undefined && target !== node.name
  realClientCheck?.addDial(socket, options, isToOtherNode, sharesLocalhost(instance))
  if (run.purpose === 'discovery') return socket
  if (options.lookup && net.isIP(hostname) === 0) options.lookup(hostname, {}, dial)
  else if (address !== null) dial(null, address)
  else {
    noteUnknownHost(instance, hostname)
    dial(createSocketError('ENOTFOUND', 'getaddrinfo', { hostname }), null)
  }
  return socket
}

/** Node's version uses an internal timer. */
const setIdleTimeout: VirtualFunction = (
  node,
  [delay, callback]: [number, (() => void)?],
  _,
  socket: Socket,
) => {
  if (socket.destroyed) return socket
  function emitTimeout(): void {
    if (SocketHandle.findEndpoint(socket)?.takeWriteProgress()) {
      idleTimers.get(socket)!.refresh()
      return
    }
    // HTTP closes the idle connections of its pools this way.
    const isInPool = Reflect.get(socket, '_httpMessage') === null
    socket.emit('timeout')
    if (isInPool || !(socket.destroyed || socket.writableEnded)) return
    node.describer?.addEffect(describeSocketTimeout(delay))
    node.describer?.markAsAnomaly()
  }
  idleTimers.get(socket)?.close()
  if (delay > 0) idleTimers.set(socket, setInternalTimeout(node, emitTimeout, delay))
  if (callback) socket[delay > 0 ? 'once' : 'off']('timeout', callback)
  return Object.assign(socket, { timeout: delay })
}

/** The undocumented fields of a server. */
interface ServerFields {
  _connections: number
  readonly allowHalfOpen: boolean
  readonly highWaterMark: number
  readonly pauseOnConnect: boolean
  readonly keepAlive: boolean
  /** In seconds. */
  readonly keepAliveInitialDelay: number
}

function accept(
  node: Incarnation,
  server: Server & ServerFields,
  endpoint: Endpoint,
  port: SocketAddress['port'],
  from: SocketAddress,
  listenedAt: Micros,
): void {
  if (server._connections >= server.maxConnections) {
    endpoint.close()
    server.emit('drop', { remoteAddress: from.address, remotePort: from.port })
    return
  }
  const { allowHalfOpen, highWaterMark } = server
  const socket = new net.Socket({ allowHalfOpen, highWaterMark } as net.SocketConstructorOpts)
  const handle = new SocketHandle(node, Object.assign(socket, { server, _server: server }))
  handle.setKeepAlive(server.keepAlive, server.keepAliveInitialDelay)
  handle.attach(endpoint, port, from)
  server._connections++
  if (server.pauseOnConnect) {
    socket.pause()
    endpoint.pause()
  }
  if (server instanceof tls.Server) server.emit('secureConnection', markSecure(socket))
  else server.emit('connection', socket)
  watchConnection(node, server as Server as HttpServer, socket, listenedAt)
}

const listen: VirtualFunction = (node, args: unknown[], _, server: Server & ServerFields) => {
  const [options, callback] = parseSocketArgs(args)
  const { host, signal } = options
  if (server.listening)
    throw serverOwners.get(server) === node
      ? createCodedError('ERR_SERVER_ALREADY_LISTEN', 'The server is already listening.')
      : node.refuse(
          'listened with a server that it did not create',
          "Create it in the node's function.",
        )
  const { tcp } = getPorts(node)
  const { steadyNow } = node.instance.ctx
  const bound = tcp.bind('listen', host || '0.0.0.0', selectListenPort(options), (endpoint, from) =>
    accept(node, server, endpoint, (bound as SocketAddress).port, from, steadyNow),
  )
  if (callback) server.once('listening', callback)
  if (bound instanceof Error) {
    process.nextTick(() => server.emit('error', bound))
    return server
  }
  serverOwners.set(server, node)
  const path = typeof bound.port === 'string' ? bound.port : undefined
  const getsockname = path === undefined && createAddressGetter(bound)
  const handle = { getsockname, close: () => tcp.release(bound), ref() {}, unref() {} }
  signal?.addEventListener('abort', () => server.close())
  // An HTTP server sets a real interval here, which `watchConnection` replaces.
  const track = server.listeners('listening').find((it) => it.name === 'setupConnectionsTracking')
  if (track) ignoreLeaks(() => track.call(server.off('listening', track as () => void)))
  process.nextTick(() => server.listening && server.emit('listening'))
  return Object.assign(server, { _handle: handle, _pipeName: path })
}

const serverOwners = new WeakMap<Server, Incarnation>()

export function wrapNet(): void {
  wrapFunctions(
    net.Socket.prototype,
    'socket.',
    guardOptions('net.Socket#', {
      connect,
      setTimeout: setIdleTimeout,
      setKeepAlive: (_node, _args, callOriginal) => callOriginal(),
    }),
  )
  wrapFunctions(net.Server.prototype, 'server.', guardOptions('net.Server#', { listen }))
  wrapFunctions(tls, 'tls.', {
    connect: (_, args: unknown[]) => connectSecurely(net.connect as () => Socket, args),
  })
  wrapFunctions(dns, 'dns.', {
    lookup: (node, [hostname, ...rest]: [string, ...unknown[]]) =>
      lookUp(node, hostname, rest[0], rest.at(-1) as LookupCallback),
    resolveTxt: (node, [hostname, done]: [string, LookupCallback]) =>
      resolveTxt(node, hostname, done),
  })
  wrap(dns.promises, 'Resolver', {
    construct: (original, args, target) =>
      getCurrentOwner() === null
        ? Reflect.construct(original, args, target)
        : createInertResolver(target),
  })
  wrapFunctions(dns.promises, 'dns.promises.', {
    resolveTxt: (node, [hostname]: [string]) =>
      new Promise((_, reject) => resolveTxt(node, hostname, reject)),
    lookup: (node, [hostname, options]: [string, unknown]) =>
      new Promise((resolve, reject) =>
        lookUp(node, hostname, options, (error, address, family) =>
          error ? reject(error) : resolve(family === undefined ? address : { address, family }),
        ),
      ),
  })
}
