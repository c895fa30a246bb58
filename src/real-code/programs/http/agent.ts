import type { SocketOptions } from '../../shared/sockets/socket-options.ts'
import { EventEmitter } from '../builtins/events.ts'
import { addListeners } from '../builtins/listeners.ts'
import { perProcess } from '../emulated-process.ts'
import { connect, type Socket } from '../sockets/socket.ts'

interface AgentOptions extends SocketOptions {
  readonly keepAliveMsecs?: number
  readonly agentKeepAliveTimeoutBuffer?: number
  readonly defaultPort?: number
  readonly protocol?: string
  readonly maxSockets?: number
  readonly maxTotalSockets?: number
  readonly maxFreeSockets?: number
  readonly scheduling?: 'fifo' | 'lifo'
}

export interface Destination extends SocketOptions {
  readonly socketPath?: string | undefined
}

/**
 * The timeout that a request sets on its socket. As in Node.js, only `http.Agent` turns the option
 * `timeout` into this, so the option does nothing with an agent that calls `onSocket` itself.
 */
export const socketTimeout: unique symbol = Symbol('socketTimeout')

interface AgentRequest {
  reusedSocket: boolean
  readonly timeout?: number | undefined
  [socketTimeout]?: number | undefined
  onSocket(socket: Socket | undefined, error?: Error | null): void
}

export type SocketCallback = (error: Error | null, socket?: Socket) => void

/**
 * Calls a factory that either returns a socket or passes it to a callback. Invokes `callback` once.
 */
export function obtainSocket(
  createSocket: (callback: SocketCallback) => Socket | undefined,
  callback: SocketCallback,
): void {
  let isDone = false
  const once: SocketCallback = (error, socket) => {
    if (isDone) return
    isDone = true
    callback(error, socket)
  }
  const socket = createSocket(once)
  if (socket) once(null, socket)
}

/** Lists by the name of an origin, which `getName` gives. None of them is empty. */
type Lists<Item> = Record<string, Item[] | undefined>

/**
 * `http.Agent`: a pool of active and idle keep-alive connections per destination.
 *
 * Subclasses such as agent-base and agentkeepalive change `sockets`, `freeSockets`, `requests` and
 * `totalSocketCount`, so these are the only record of the pool. They also override the public
 * methods, so the agent calls each of those wherever Node.js does.
 */
export class Agent extends EventEmitter {
  options: AgentOptions
  keepAlive: boolean
  keepAliveMsecs: number
  maxSockets: number
  maxTotalSockets: number
  maxFreeSockets: number
  scheduling: 'fifo' | 'lifo'
  totalSocketCount = 0
  agentKeepAliveTimeoutBuffer: number
  defaultPort: number
  protocol: string
  declare sockets: Lists<Socket>
  declare freeSockets: Lists<Socket>
  declare requests: Lists<AgentRequest>
  /**
   * The options of the first request to each origin, with which its waiting requests connect.
   * Origins take their turn in this order, which saved failures depend on.
   */
  readonly #origins = new Map<string, Destination>()

  constructor(options?: AgentOptions) {
    super()
    this.options = { ...options }
    this.keepAlive = options?.keepAlive ?? false
    this.keepAliveMsecs = options?.keepAliveMsecs || 1_000
    this.maxSockets = options?.maxSockets || Infinity
    this.maxTotalSockets = options?.maxTotalSockets || Infinity
    this.maxFreeSockets = options?.maxFreeSockets || 256
    this.scheduling = options?.scheduling ?? 'lifo'
    const buffer = options?.agentKeepAliveTimeoutBuffer ?? -1
    this.agentKeepAliveTimeoutBuffer = Number.isFinite(buffer) && buffer >= 0 ? buffer : 1_000
    this.defaultPort = options?.defaultPort || 80
    this.protocol = options?.protocol || 'http:'
    // Not enumerable, or `expose` would copy every connection of an agent in a node's state.
    for (const key of ['sockets', 'freeSockets', 'requests'])
      Object.defineProperty(this, key, {
        value: Object.create(null),
        writable: true,
        configurable: true,
      })
  }

  getName({ host, port, localAddress, socketPath }: Destination = {}): string {
    return `${host || 'localhost'}:${port || ''}:${localAddress || ''}${socketPath ? `:${socketPath}` : ''}`
  }

  createConnection(options: SocketOptions, _onCreated?: SocketCallback): Socket | undefined {
    return connect(options)
  }

  addRequest(request: AgentRequest, destination: Destination): void {
    const options = this.#toConnectOptions(destination)
    const name = this.#registerOrigin(options)
    let free: Socket | undefined
    do free = take(this.freeSockets, name, this.scheduling === 'fifo' ? 0 : -1)
    while (free?.writable === false)
    if (free !== undefined) {
      add(this.sockets, name, free)
      this.reuseSocket(free, request)
      this.#assign(request, free)
    } else if (this.#hasCapacity(name)) this.#open(request, options)
    else add(this.requests, name, request)
  }

  createSocket(_request: AgentRequest, destination: Destination, callback: SocketCallback): void {
    const options = Object.assign(this.#toConnectOptions(destination), {
      keepAlive: this.keepAlive,
      keepAliveInitialDelay: this.keepAliveMsecs,
    })
    // `createConnection` may change its options, as to connect to a proxy.
    const name = this.#registerOrigin(options)
    obtainSocket(
      (onCreated) => this.createConnection({ ...options }, onCreated),
      (error, socket) => {
        if (socket) this.#adopt(socket, name, options)
        callback(error, socket)
      },
    )
  }

  /** Takes a socket out of use, and connects a request that waits for the same origin. */
  removeSocket(socket: Socket, options: Destination): void {
    const name = this.getName(options)
    remove(this.sockets, name, socket)
    if (!socket.writable) remove(this.freeSockets, name, socket)
    this.#openForWaitingRequest(name, options)
  }

  /**
   * Returns whether to keep a socket. It times out `agentKeepAliveTimeoutBuffer` before the
   * server's advertised keep-alive timeout.
   */
  keepSocketAlive(socket: Socket): boolean {
    const buffer = this.agentKeepAliveTimeoutBuffer
    const timeout = Math.min(this.options.timeout ?? 0, socket._keepAliveMs - buffer)
    socket.unref()
    if (timeout >= 0 && timeout !== socket.timeout) socket.setTimeout(timeout)
    return socket._keepAliveMs > buffer
  }

  reuseSocket(socket: Socket, request: AgentRequest): void {
    request.reusedSocket = true
    socket.ref()
  }

  destroy(): void {
    const { freeSockets, sockets } = this
    const names = [...this.#origins.keys(), ...Object.keys({ ...freeSockets, ...sockets })]
    for (const name of new Set(names))
      for (const socket of [...(freeSockets[name] ?? []), ...(sockets[name] ?? [])])
        socket.destroy()
  }

  /**
   * Subclasses pass these options to `net.connect`, where `path` would name a Unix socket, and
   * `signal` would close a connection that outlives its request.
   */
  #toConnectOptions(destination: Destination): Destination {
    // V8 is far slower to add properties to the result of a spread.
    const options: {
      socketPath?: string | undefined
      path?: string | undefined
      signal?: AbortSignal | undefined
    } = Object.assign({}, destination, this.options)
    options.path = options.socketPath
    options.signal = undefined
    return options
  }

  /** Returns the origin's name. */
  #registerOrigin(options: Destination): string {
    const name = this.getName(options)
    if (!this.#origins.has(name)) this.#origins.set(name, options)
    return name
  }

  #hasCapacity(name: string): boolean {
    return (
      count(this.sockets, name) < this.maxSockets && this.totalSocketCount < this.maxTotalSockets
    )
  }

  #open(request: AgentRequest, options: Destination): void {
    this.createSocket(request, options, (error, socket) => this.#assign(request, socket, error))
  }

  #assign(request: AgentRequest, socket: Socket | undefined, error?: Error | null): void {
    if (request.timeout !== (this.options.timeout || 0)) request[socketTimeout] = request.timeout
    request.onSocket(socket, error)
  }

  /** Returns true if a request was waiting for this origin, and the limits allowed a connection. */
  #openForWaitingRequest(name: string, options: Destination): boolean {
    if (count(this.requests, name) === 0 || !this.#hasCapacity(name)) return false
    this.#open(take(this.requests, name, 0)!, this.#origins.get(name) ?? options)
    return true
  }

  #adopt(socket: Socket, name: string, options: Destination): void {
    const leave = () => {
      removeListeners()
      this.totalSocketCount--
      const waitingCount = count(this.requests, name)
      this.removeSocket(socket, options)
      if (count(this.requests, name) < waitingCount) return
      // Requests to other origins may be waiting because of `maxTotalSockets`.
      for (const origin of this.#origins) if (this.#openForWaitingRequest(...origin)) return
    }
    const dropIfFree = () => remove(this.freeSockets, name, socket) && socket.destroy()
    const free = () => {
      this.#free(socket, name, options)
      this.emit('free', socket, options)
    }
    const removeListeners = addListeners(socket, {
      free,
      close: leave,
      agentRemove: leave,
      error: dropIfFree,
      timeout: dropIfFree,
    })
    socket._keepAliveMs = Infinity
    add(this.sockets, name, socket)
    this.totalSocketCount++
  }

  #free(socket: Socket, name: string, options: Destination): void {
    const isNeededByOtherOrigin =
      this.totalSocketCount >= this.maxTotalSockets && Object.keys(this.requests).length > 0
    if (!socket.writable) socket.destroy()
    else if (count(this.requests, name) > 0) this.#assign(take(this.requests, name, 0)!, socket)
    else if (
      this.keepAlive &&
      !isNeededByOtherOrigin &&
      count(this.freeSockets, name) < this.maxFreeSockets &&
      this.keepSocketAlive(socket)
    ) {
      socket._httpMessage = null
      this.removeSocket(socket, options)
      add(this.freeSockets, name, socket)
    } else socket.destroy()
  }
}

function count(lists: Lists<unknown>, name: string): number {
  return lists[name]?.length ?? 0
}

function add<Item>(lists: Lists<Item>, name: string, item: Item): void {
  const list = lists[name]
  if (list === undefined) lists[name] = [item]
  else list.push(item)
}

/** Removes the item at an index, and the list itself once it is empty. */
function take<Item>(lists: Lists<Item>, name: string, index: number): Item | undefined {
  const list = lists[name]
  if (list === undefined) return undefined
  if (list.length > 1) return list.splice(index, 1)[0]
  delete lists[name]
  return list.pop()
}

/** Returns true if the socket was in the list. */
function remove(lists: Lists<Socket>, name: string, socket: Socket): boolean {
  const index = lists[name]?.indexOf(socket) ?? -1
  return index >= 0 && take(lists, name, index) !== undefined
}

/** The per-process `http` object. It holds `globalAgent`, which programs may replace. */
export const getHttpModule = perProcess(() => ({
  globalAgent: new Agent({ keepAlive: true, timeout: 5_000 }),
}))
