import { isIP, type SetKeepAliveOptions } from 'node:net'
import { activeSample } from '../../../platform/progress/event-sample.ts'
import {
  findNodeByAddress,
  getNodeAddress,
  isLoopback,
  loopback,
  resolveHostname,
} from '../../shared/sockets/addresses.ts'
import { defaultKeepAlive, type Endpoint } from '../../shared/sockets/endpoint.ts'
import { noteUnknownHost } from '../../shared/sockets/host-usage.ts'
import { fromLatin1, toLatin1 } from '../../shared/sockets/packets.ts'
import type { SocketAddress } from '../../shared/sockets/ports.ts'
import {
  type Done,
  parseSocketArgs,
  readIntoBuffer,
  type SocketOptions,
  selectConnectPort,
} from '../../shared/sockets/socket-options.ts'
import { noteMissingServer } from '../../shared/sockets/unsimulated-databases.ts'
import { createCodedError, createSocketError } from '../../shared/system-error.ts'
import { stream } from '../builtins/streams.ts'
import { timers } from '../builtins/timers.ts'
import { currentProcess } from '../emulated-process.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { jobs } from '../loop/jobs.ts'
import type { Task } from '../loop/task-queue.ts'
import { getPorts } from './process-ports.ts'

type WritableState = Readonly<Record<'length' | 'corked' | 'highWaterMark', number>>

/** Virtual time until an unknown host or unusable address is reported, in µs. */
const CONNECT_FAILURE_LATENCY = 1_000

/**
 * True while an HTTP client's socket has no `data` listener for its parser. `_parse` then gets stray
 * bytes directly. This is a symbol so that `expose` does not copy it.
 */
export const isParserDetached: unique symbol = Symbol('isParserDetached')

/** `net.Socket`. */
export class Socket extends withHandleRef(stream.Duplex) {
  [isParserDetached] = false
  connecting = false
  bytesRead = 0
  bytesWritten = 0
  timeout: number | undefined
  localAddress: string | undefined
  localPort: SocketAddress['port'] | undefined
  remoteAddress: string | undefined
  remotePort: SocketAddress['port'] | undefined
  remoteFamily: string | undefined
  localFamily: string | undefined
  /** Used by `http`: the message that owns the socket, and the server's keep-alive timeout. */
  _httpMessage: object | null | undefined
  _keepAliveMs = 0
  /** A fast path that replaces the only `data` listener, avoiding a round trip through a buffer. */
  _parse: ((latin1: string) => void) | null = null
  readonly #owner = currentProcess()
  #endpoint: Endpoint | null = null
  #idleTask: Task | null = null
  /** The keep-alive interval in µs; `null` if disabled. */
  #keepAlive: number | null = null

  constructor(options: SocketOptions = {}) {
    const { allowHalfOpen = false, highWaterMark, signal, readable, writable } = options
    super({
      allowHalfOpen,
      highWaterMark,
      readable,
      writable,
      emitClose: false,
      decodeStrings: false,
    })
    if (signal) stream.addAbortSignal(signal, this)
    if (options.onread) readIntoBuffer(this, options.onread)
    if (options.keepAlive) this.setKeepAlive(true, options.keepAliveInitialDelay)
  }

  /** Creates the server's side of an accepted connection. */
  static accepted(
    options: SocketOptions,
    endpoint: Endpoint,
    port: SocketAddress['port'],
    remote: SocketAddress,
  ): Socket {
    const socket = new Socket(options)
    socket.#attach(endpoint, port, remote)
    socket.#establish(remote)
    return socket
  }

  /**
   * Equivalent to `socket.write(bytes, 'latin1', done)`, but bypasses the stream if nothing is
   * buffered.
   */
  static send(socket: Socket, bytes: string, done?: Done): boolean {
    const state = (socket as unknown as { _writableState: WritableState })._writableState
    const canBypassStream =
      #endpoint in socket &&
      socket.write === originalWrite &&
      !socket.connecting &&
      state.length + state.corked === 0 &&
      bytes.length < state.highWaterMark
    if (!canBypassStream || !socket.#endpoint?.tryWrite(bytes))
      return socket.write(bytes, 'latin1', done)
    socket.bytesWritten += bytes.length
    socket.#refreshTimeout()
    if (done) jobs.ticks.push(done, null)
    return true
  }

  static findEndpoint(socket: object): Endpoint | null {
    return #endpoint in socket ? socket.#endpoint : null
  }

  get pending(): boolean {
    return this.#endpoint === null || this.connecting
  }

  get readyState(): string {
    if (this.connecting) return 'opening'
    if (this.readable) return this.writable ? 'open' : 'readOnly'
    return this.writable ? 'writeOnly' : 'closed'
  }

  get bufferSize(): number {
    return this.writableLength
  }

  address(): object {
    return this.#endpoint === null
      ? {}
      : { address: this.localAddress, family: 'IPv4', port: this.localPort }
  }

  connect(...args: unknown[]): this {
    const [options, callback] = parseSocketArgs(args)
    const port = selectConnectPort(options)
    const hostname = (!options.path && options.host) || 'localhost'
    if (this.destroyed && !options.signal?.aborted)
      Object.assign(this as unknown as { _undestroy(): void }, {
        bytesRead: 0,
        bytesWritten: 0,
      })._undestroy()
    if (callback) this.once('connect', callback)
    if (this.destroyed) return this
    this.connecting = true
    const onLookup = (error: Error | null, address: string | { address: string }[]) => {
      const first = Array.isArray(address) ? address[0]!.address : address
      this.emit('lookup', error, error ? undefined : first, error ? undefined : 4, hostname)
      if (error) {
        noteMissingServer(port)
        // A synchronous `lookup` fails before an HTTP request listens to its socket.
        jobs.ticks.push(() => this.destroy(error), undefined)
      } else if (this.connecting) this.#dial({ address: first, port }, options)
    }
    const address = resolveHostname(currentProcess().host, hostname)
    if (options.path || isIP(hostname) !== 0) this.#dial({ address: address!, port }, options)
    else if (options.lookup) options.lookup(hostname, { all: true }, onLookup)
    else if (address !== null) jobs.ticks.push(() => onLookup(null, address), undefined)
    else {
      noteUnknownHost(currentProcess().host, hostname)
      currentProcess().scheduleRequest('system', CONNECT_FAILURE_LATENCY, () =>
        onLookup(createSocketError('ENOTFOUND', 'getaddrinfo', { hostname }), ''),
      )
    }
    return this
  }

  setTimeout(delay: number, callback?: () => void): this {
    this.timeout = delay
    if (delay > 0 && !this.destroyed) {
      this.#idleTask ??= this.#owner.schedule('timer', 0, () => this.#emitTimeout())
      this.#idleTask.duration = delay * 1_000
      this.#refreshTimeout()
    } else this.#owner.tasks.cancel(this.#idleTask)
    if (callback) this[delay > 0 ? 'once' : 'off']('timeout', callback)
    return this
  }

  setKeepAlive(first?: boolean | SetKeepAliveOptions, initialDelay?: number): this {
    const { enable: isOn, initialDelay: delay = 0 } =
      first && typeof first === 'object' ? first : { enable: first, initialDelay }
    // The operating system rounds the delay down to whole seconds.
    this.#keepAlive = isOn ? Math.floor(delay / 1_000) * 1_000_000 || defaultKeepAlive : null
    this.#endpoint?.keepAlive(this.#keepAlive)
    return this
  }

  setTypeOfService(): this {
    return this
  }

  setNoDelay(): this {
    return this
  }

  resetAndDestroy(): this {
    this.#endpoint?.close(true)
    return this.destroy()
  }

  destroySoon(): void {
    if (this.writable) this.end()
    if (this.writableFinished) this.destroy()
    else this.once('finish', () => this.destroy())
  }

  override write(chunk: unknown, encoding?: BufferEncoding | Done, done?: Done): boolean {
    // Behind a blocked write, the data reaches the endpoint only in a later event.
    if (this.#endpoint !== null)
      activeSample?.noteWrite(this.#owner.host, this.#endpoint.wire.connection)
    if (!this.writableEnded || !this.readableEnded || this.allowHalfOpen)
      return super.write(chunk, encoding as BufferEncoding, done)
    const error = createCodedError('EPIPE', 'This socket has been ended by the other party')
    const callback = typeof encoding === 'function' ? encoding : done
    if (callback) jobs.ticks.push(callback, error)
    this.destroy(error)
    return false
  }

  override _read(): void {
    this.#endpoint?.resume()
  }

  override _write(chunk: Buffer | string, encoding: BufferEncoding, done: Done): void {
    if (this.connecting) {
      const write = () => this._write(chunk, encoding, done)
      this.#whenConnected(this.#owner.describer?.sockets.deferWrite(write) ?? write, done)
    } else if (this.#endpoint === null)
      done(createCodedError('ERR_SOCKET_CLOSED', 'Socket is closed'))
    else {
      const bytes = toLatin1(chunk, encoding)
      this.bytesWritten += bytes.length
      this.#refreshTimeout()
      this.#endpoint.write(bytes, done)
    }
  }

  override _final(done: Done): void {
    if (this.connecting) this.#whenConnected(() => this._final(done), done)
    else {
      this.#endpoint?.shutDown()
      done()
    }
  }

  override _destroy(error: Error | null, done: Done): void {
    this.connecting = false
    this.#owner.tasks.cancel(this.#idleTask)
    this.#idleTask = null
    this[handleRef].setActive(false)
    this.#endpoint?.close()
    this.#endpoint = null
    done(error)
    this.#owner.closingSocketCount++
    timers.setImmediate(() => {
      this.#owner.closingSocketCount--
      this.emit('close', Boolean(error))
    })
  }

  #dial(remote: SocketAddress, { localPort, localAddress, isSecure }: SocketOptions): void {
    const owner = this.#owner
    const node = findNodeByAddress(currentProcess().host, remote.address)
    // A request is pending I/O: it keeps the process alive, and completes after a delay in µs.
    const fail = (error: Error) =>
      owner.scheduleRequest('system', CONNECT_FAILURE_LATENCY, () => this.destroy(error))
    if (node === undefined) {
      noteMissingServer(remote.port)
      fail(createSocketError('EHOSTUNREACH', 'connect', { ...remote }))
    } else if (
      localAddress &&
      findNodeByAddress(currentProcess().host, localAddress) !== owner.host.id
    )
      fail(createSocketError('EADDRNOTAVAIL', 'bind', { address: localAddress }))
    else {
      const from = localPort || getPorts().tcp.allocatePort()
      this.#attach(getPorts().connect(node, remote, from, isSecure), from, remote)
    }
  }

  #emitTimeout(): void {
    if (this.#endpoint?.takeWriteProgress()) {
      this.#refreshTimeout()
      return
    }
    const { timeout = 0 } = this
    // HTTP closes the idle connections of its pools this way.
    const isInPool = this._httpMessage === null
    this.emit('timeout')
    if (!isInPool && (this.destroyed || this.writableEnded))
      this.#owner.describer?.noteSocketTimeout(timeout)
  }

  /** Restarts the idle timeout. `timeout` is in ms, and `steadyNow`, the monotonic clock, in µs. */
  #refreshTimeout(): void {
    const { timeout = 0 } = this
    if (this.#idleTask !== null && timeout > 0)
      this.#owner.tasks.set(
        this.#idleTask,
        this.#owner.steadyNow + Math.ceil(Math.min(timeout, 0x7fff_ffff)) * 1_000,
      )
  }

  /** The peer has ended the stream, so the socket no longer keeps the process alive. */
  #onPeerEnd(): false {
    this[handleRef].setActive(false)
    this.push(null)
    // Emit `end` even if nobody is reading.
    this.read(0)
    return false
  }

  #whenConnected(proceed: () => void, done: Done): void {
    const connected = () => {
      this.off('close', closed)
      proceed()
    }
    const closed = () => {
      this.off('connect', connected)
      done(
        createCodedError(
          'ERR_SOCKET_CLOSED_BEFORE_CONNECTION',
          'Socket closed before the connection was established',
        ),
      )
    }
    this.once('connect', connected).prependOnceListener('close', closed)
  }

  #attach(endpoint: Endpoint, port: SocketAddress['port'], remote: SocketAddress): void {
    this.#endpoint = endpoint
    this[handleRef].setActive(true)
    this.localAddress = isLoopback(remote.address)
      ? loopback
      : getNodeAddress(currentProcess().host, currentProcess().host.id)
    this.localPort = port
    this.localFamily = 'IPv4'
    endpoint.keepAlive(this.#keepAlive)
    endpoint.listener = {
      connected: () => {
        this.#establish(remote)
        this.emit('connect')
        this.emit('ready')
      },
      read: (bytes) => {
        this.#refreshTimeout()
        this.bytesRead += bytes?.length ?? 0
        if (bytes === null) return this.#onPeerEnd()
        if (this[isParserDetached]) {
          if (this.listenerCount('data') > 0) this.push(fromLatin1(bytes))
          this._parse?.(bytes)
          return true
        }
        if (
          this._parse === null ||
          !this.readableFlowing ||
          this.readableLength > 0 ||
          this.listenerCount('data') !== 1
        )
          return this.push(fromLatin1(bytes))
        this._parse(bytes)
        return true
      },
      drained: () => this.#refreshTimeout(),
      failed: (code) =>
        this.destroy(
          this.connecting
            ? createSocketError(typeof remote.port === 'string' ? 'ENOENT' : code, 'connect', {
                ...remote,
              })
            : createSocketError(code, 'read'),
        ),
    }
  }

  #establish({ address, port }: SocketAddress): void {
    this.connecting = false
    this.remoteAddress = address
    this.remotePort = port
    this.remoteFamily = 'IPv4'
    this.#refreshTimeout()
  }
}

const originalWrite = Socket.prototype.write

export function connect(...args: unknown[]): Socket {
  const [options] = parseSocketArgs(args)
  const socket = new Socket(options)
  if (options.timeout) socket.setTimeout(options.timeout)
  return socket.connect(...args)
}
