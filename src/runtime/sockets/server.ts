import { EventEmitter } from '../builtins/events.ts'
import { HandleRef } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { createCodedError } from '../system-error.ts'
import { parsePort } from './addresses.ts'
import type { Endpoint } from './endpoint.ts'
import { getPorts, type SocketAddress } from './ports.ts'
import { Socket } from './socket.ts'
import { parseSocketArgs, type SocketOptions } from './socket-options.ts'

type Listener = (socket: Socket) => void

/** `net.Server`. */
export class Server extends EventEmitter {
  maxConnections: number | undefined
  readonly #options: SocketOptions & { readonly pauseOnConnect?: boolean }
  readonly #hold = new HandleRef()
  #place: SocketAddress | null = null
  #connections = 0

  constructor(options?: SocketOptions | Listener, listener?: Listener) {
    super()
    this.#options = (typeof options === 'object' && options) || {}
    for (const each of [options, listener])
      if (typeof each === 'function') this.on('connection', each)
  }

  get listening(): boolean {
    return this.#place !== null
  }

  listen(...given: unknown[]): this {
    const [{ port, host, path, signal }, callback] = parseSocketArgs(given)
    if (this.listening)
      throw createCodedError(
        'ERR_SERVER_ALREADY_LISTEN',
        'Listen method has been called more than once without closing.',
      )
    const place = getPorts().tcp.bind(
      'listen',
      host || '0.0.0.0',
      path ?? parsePort(port ?? 0),
      (endpoint, from) => this.#accept(endpoint, from),
    )
    if (callback) this.once('listening', callback)
    if (place instanceof Error) nextTick(() => this.emit('error', place))
    else {
      this.#place = place
      this.#hold.setActive(true)
      if (signal?.aborted) nextTick(() => this.close())
      signal?.addEventListener('abort', () => this.close())
      nextTick(() => this.listening && this.emit('listening'))
    }
    return this
  }

  address(): object | string | null {
    if (this.#place === null) return null
    const { address, port } = this.#place
    return typeof port === 'string'
      ? port
      : { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port }
  }

  close(callback?: (error?: Error) => void): this {
    const error = this.listening
      ? undefined
      : createCodedError('ERR_SERVER_NOT_RUNNING', 'Server is not running.')
    if (typeof callback === 'function') this.once('close', () => callback(error))
    if (this.#place !== null) getPorts().tcp.release(this.#place)
    this.#place = null
    this.#hold.setActive(false)
    this.#closeIfDrained()
    return this
  }

  getConnections(callback: (error: null, count: number) => void): this {
    nextTick(callback, null, this.#connections)
    return this
  }

  ref(): this {
    this.#hold.setRef(true)
    return this
  }

  unref(): this {
    this.#hold.setRef(false)
    return this
  }

  #accept(endpoint: Endpoint, from: SocketAddress): void {
    if (this.#connections >= (this.maxConnections ?? Number.POSITIVE_INFINITY)) {
      endpoint.close()
      this.emit('drop', { remoteAddress: from.address, remotePort: from.port })
      return
    }
    const socket = Object.assign(
      Socket.accepted(this.#options, endpoint, this.#place!.port, from),
      {
        server: this,
      },
    )
    this.#connections++
    socket.once('close', () => {
      this.#connections--
      this.#closeIfDrained()
    })
    if (this.#options.pauseOnConnect) socket.pause()
    this.emit('connection', socket)
  }

  #closeIfDrained(): void {
    if (!this.listening && this.#connections === 0) nextTick(() => this.emit('close'))
  }
}
