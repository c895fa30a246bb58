import { captureRejectionSymbol } from 'node:events'
import type { Endpoint } from '../../shared/sockets/endpoint.ts'
import type { SocketAddress } from '../../shared/sockets/ports.ts'
import {
  parseSocketArgs,
  type SocketOptions,
  selectListenPort,
} from '../../shared/sockets/socket-options.ts'
import { createCodedError } from '../../shared/system-error.ts'
import { promisify } from '../builtins/callbacks.ts'
import { EventEmitter } from '../builtins/events.ts'
import { currentProcess } from '../emulated-process.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { getPorts } from './process-ports.ts'
import { Socket } from './socket.ts'

type Listener = (socket: Socket) => void

/** `net.Server`. */
export class Server extends withHandleRef(EventEmitter) {
  maxConnections: number | undefined
  readonly #options: SocketOptions & { readonly pauseOnConnect?: boolean }
  #boundAddress: SocketAddress | null = null
  #connections = 0

  constructor(options?: SocketOptions | Listener, listener?: Listener) {
    super()
    this.#options = (typeof options === 'object' && options) || {}
    for (const arg of [options, listener]) if (typeof arg === 'function') this.on('connection', arg)
  }

  get listening(): boolean {
    return this.#boundAddress !== null
  }

  listen(...args: unknown[]): this {
    const [options, callback] = parseSocketArgs(args)
    const { host, signal } = options
    if (this.listening)
      throw createCodedError(
        'ERR_SERVER_ALREADY_LISTEN',
        'Listen method has been called more than once without closing.',
      )
    const bound = getPorts().tcp.bind(
      'listen',
      host || '0.0.0.0',
      selectListenPort(options),
      (endpoint, from) => this.#accept(endpoint, from),
    )
    if (callback) this.once('listening', callback)
    if (bound instanceof Error) nextTick(() => this.emit('error', bound))
    else {
      this.#boundAddress = bound
      this[handleRef].setActive(true)
      if (signal?.aborted) nextTick(() => this.close())
      signal?.addEventListener('abort', () => this.close())
      nextTick(() => this.listening && this.emit('listening'))
    }
    return this
  }

  address(): object | string | null {
    if (this.#boundAddress === null) return null
    const { address, port } = this.#boundAddress
    return typeof port === 'string'
      ? port
      : { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port }
  }

  close(callback?: (error?: Error) => void): this {
    const error = this.listening
      ? undefined
      : createCodedError('ERR_SERVER_NOT_RUNNING', 'Server is not running.')
    if (typeof callback === 'function') this.once('close', () => callback(error))
    if (this.#boundAddress !== null) getPorts().tcp.release(this.#boundAddress)
    this.#boundAddress = null
    this[handleRef].setActive(false)
    this.#closeIfDrained()
    return this
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return this.listening ? promisify(this.close).call(this) : TypedEmulatedPromise.resolve()
  }

  getConnections(callback: (error: null, count: number) => void): this {
    nextTick(callback, null, this.#connections)
    return this
  }

  override [captureRejectionSymbol](error: Error, event: unknown, ...args: unknown[]): void {
    if (event === 'connection') (args[0] as Socket).destroy(error)
    else this.emit('error', error)
  }

  #accept(endpoint: Endpoint, from: SocketAddress): void {
    if (this.#connections >= (this.maxConnections ?? Infinity)) {
      endpoint.close()
      this.emit('drop', { remoteAddress: from.address, remotePort: from.port })
      return
    }
    const socket = Object.assign(
      Socket.accepted(this.#options, endpoint, this.#boundAddress!.port, from),
      {
        server: this,
      },
    )
    currentProcess().hasReceivedInput = true
    this.#connections++
    socket.once('close', () => {
      this.#connections--
      this.#closeIfDrained()
    })
    if (this.#options.pauseOnConnect) {
      socket.pause()
      endpoint.pause()
    }
    this.emit('connection', socket)
  }

  #closeIfDrained(): void {
    if (!this.listening && this.#connections === 0) nextTick(() => this.emit('close'))
  }
}
