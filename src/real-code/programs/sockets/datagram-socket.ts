import { findNodeByAddress, parsePort, resolveHostname } from '../../shared/sockets/addresses.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import type { SocketAddress } from '../../shared/sockets/ports.ts'
import { parseSocketArgs } from '../../shared/sockets/socket-options.ts'
import { createCodedError, createSocketError } from '../../shared/system-error.ts'
import { promisify } from '../builtins/callbacks.ts'
import { EventEmitter } from '../builtins/events.ts'
import { currentProcess, unsupported } from '../emulated-process.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { getPorts } from './process-ports.ts'

type Data = string | Uint8Array

type LookupCallback = (error: Error | null, name: string) => void

interface DatagramOptions {
  readonly signal?: AbortSignal
  readonly reuseAddr?: boolean
  readonly lookup?: (hostname: string, family: number, done: LookupCallback) => void
}

/** The IPv4 limit for a UDP payload. */
const MAX_DATAGRAM_BYTES = 65_507
/** Virtual time until the callback of `send` runs, in µs. */
const SEND_LATENCY = 1

/**
 * `dgram.Socket`. Each datagram is a node message, which the network may drop, duplicate or delay.
 */
export class DatagramSocket extends withHandleRef(EventEmitter) {
  readonly addMembership = unsupported('multicast', 'send to each node, or to 255.255.255.255')
  /** Keeps the process alive while the socket is bound. */
  #localAddress: SocketAddress | null = null
  #remote: SocketAddress | null = null
  #isClosed = false
  readonly #options: DatagramOptions | undefined

  constructor(options?: DatagramOptions, listener?: () => void) {
    super()
    this.#options = options
    const abort = () => this.#isClosed || this.close()
    if (options?.signal?.aborted) abort()
    options?.signal?.addEventListener('abort', abort)
    if (listener) this.on('message', listener)
  }

  bind(...args: unknown[]): this {
    this.#requireOpen()
    if (this.#localAddress !== null)
      throw createCodedError('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound')
    const [options, callback] = parseSocketArgs(args)
    const name = (options as Partial<SocketAddress>).address ?? options.host ?? '0.0.0.0'
    const bound = getPorts().udp.bind(
      'bind',
      name,
      parsePort(options.port ?? 0),
      (bytes, { address, port }) => {
        const remote = this.#remote
        if (
          remote === null ||
          (remote.port === port &&
            findNodeByAddress(currentProcess().host, remote.address) ===
              findNodeByAddress(currentProcess().host, address))
        )
          this.emit('message', bytes, { address, family: 'IPv4', port, size: bytes.length })
      },
    )
    // Many programs set this option, which has an effect only here.
    if (this.#options?.reuseAddr && Object(bound).code === 'EADDRINUSE')
      currentProcess().refuseApi('two UDP sockets on one port', 'give each its own port')
    if (callback) this.once('listening', callback)
    nextTick(() => (bound instanceof Error ? this.emit('error', bound) : this.emit('listening')))
    this.#localAddress = bound instanceof Error ? null : bound
    this[handleRef].setActive(this.#localAddress !== null)
    return this
  }

  connect(...args: unknown[]): void {
    const [{ port, host = 'localhost' }, callback] = parseSocketArgs(args)
    if (this.#remote !== null)
      throw createCodedError('ERR_SOCKET_DGRAM_IS_CONNECTED', 'Already connected')
    if (this.#localAddress === null) this.bind()
    const remotePort = parsePort(port)
    this.#lookUp(host, (error, name) => {
      if (error) return nextTick(() => (callback ? callback(error) : this.emit('error', error)))
      if (callback) this.once('connect', callback)
      const address = resolveHostname(currentProcess().host, name) ?? name
      this.#remote = { address, port: remotePort }
      nextTick(() => this.emit('connect'))
    })
  }

  disconnect(): void {
    this.#remote = null
  }

  /**
   * As in Node.js, a socket that is not connected first looks up the address, which takes a tick. It
   * reads the buffers only then, and sends nothing if it has been closed.
   */
  send(data: Data | Data[], ...args: unknown[]): void {
    this.#requireOpen()
    let chunks = (Array.isArray(data) ? data : [data]).map((chunk) => toBuffer(chunk))
    if (typeof args[1] === 'number') {
      const [offset, length] = args.splice(0, 2) as [number, number]
      chunks = [chunks[0]!.subarray(offset, offset + length)]
    }
    const [{ port = this.#remote?.port, host = this.#remote?.address ?? 'localhost' }, callback] =
      parseSocketArgs(args)
    const remotePort = parsePort(port)
    if (this.#localAddress === null) this.bind()
    const transmit: LookupCallback = (lookupError, name) => {
      if (this.#isClosed) return
      const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks)
      const error = lookupError ?? this.#transmit(bytes, remotePort, name)
      // A request is pending I/O: it keeps the process alive, and completes after a delay in µs.
      if (callback)
        currentProcess().scheduleRequest('system', SEND_LATENCY, () =>
          (callback as (...result: unknown[]) => void)(error, bytes.length),
        )
      else if (error) nextTick(() => this.emit('error', error))
    }
    currentProcess().describer?.notes.captureOrigin()
    if (this.#remote === null) nextTick(() => this.#lookUp(host, transmit))
    else transmit(null, host)
  }

  address(): object {
    this.#requireOpen()
    if (this.#localAddress === null) throw createSocketError('EBADF', 'getsockname')
    return { ...this.#localAddress, family: 'IPv4' }
  }

  remoteAddress(): object {
    if (this.#remote === null)
      throw createCodedError('ERR_SOCKET_DGRAM_NOT_CONNECTED', 'Not connected')
    return { ...this.#remote, family: 'IPv4' }
  }

  close(callback?: () => void): this {
    this.#requireOpen()
    this.#isClosed = true
    this[handleRef].setActive(false)
    if (this.#localAddress !== null) getPorts().udp.release(this.#localAddress)
    if (typeof callback === 'function') this.once('close', callback)
    nextTick(() => this.emit('close'))
    return this
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return this.#isClosed ? TypedEmulatedPromise.resolve() : promisify(this.close).call(this)
  }

  // The simulated network has neither hops nor buffers.
  setBroadcast(): void {}
  setTTL(): void {}
  setRecvBufferSize(): void {}
  setSendBufferSize(): void {}

  /** Applies the option `lookup`, if there is one. */
  #lookUp(hostname: string, done: LookupCallback): void {
    if (this.#options?.lookup) this.#options.lookup(hostname, 4, done)
    else done(null, hostname)
  }

  #transmit(bytes: Buffer, port: number, hostname: string): Error | null {
    const address = resolveHostname(currentProcess().host, hostname)
    if (address === null) return createSocketError('ENOTFOUND', 'getaddrinfo', { hostname })
    if (bytes.length > MAX_DATAGRAM_BYTES)
      return createSocketError('EMSGSIZE', 'send', { address, port })
    const packet = {
      type: 'UDP',
      port,
      from: Number(this.#localAddress!.port),
      bytes: bytes.toString('latin1'),
    } as const
    for (const node of address.endsWith('.255.255')
      ? currentProcess().host.environment.nodes
      : [findNodeByAddress(currentProcess().host, address)])
      if (node !== undefined) getPorts().sendDatagram(node, address, packet)
    return null
  }

  #requireOpen(): void {
    if (this.#isClosed) throw createCodedError('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running')
  }
}
