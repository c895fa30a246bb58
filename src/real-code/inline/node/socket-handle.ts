import { AsyncResource } from 'node:async_hooks'
import { Socket } from 'node:net'
import { seconds } from '../../../simulator/kernel/time.ts'
import { getNodeAddress, isLoopback, loopback } from '../../shared/sockets/addresses.ts'
import { defaultKeepAlive, type Endpoint } from '../../shared/sockets/endpoint.ts'
import { fromLatin1, toLatin1 } from '../../shared/sockets/packets.ts'
import type { SocketAddress } from '../../shared/sockets/ports.ts'
import type { Done } from '../../shared/sockets/socket-options.ts'
import { createSocketError } from '../../shared/system-error.ts'
import { socketResourceType } from '../run/async-sources.ts'
import { getNamedType, type MessageNamer } from '../run/messages.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { captureStack, findUserFrame, formatFrame } from '../stack-frames.ts'
import { FrameUnmasker, findPayload } from './frame-unmasker.ts'
import type { Incarnation } from './incarnation.ts'
import { readPrivateField } from './node-network.ts'
import { reportMisuse } from './sim-node.ts'

type Chunk = { readonly chunk: string | Buffer; readonly encoding: BufferEncoding }

const upgradeHeader = /\r\nupgrade: *websocket/i

export interface InternalTimeout {
  refresh(): unknown
  close(): unknown
}

/** The timers of `socket.setTimeout`. */
export const idleTimers = new WeakMap<Socket, InternalTimeout>()

/**
 * Replaces the native handle of one of Node's own sockets by a simulated endpoint. Node.js calls
 * the public members. It passes data to native code, so reading and writing bypass that.
 */
export class SocketHandle {
  bytesRead = 0
  bytesWritten = 0
  readonly #node: Incarnation
  readonly #socket: Socket
  readonly #origin = captureStack()
  #endpoint: Endpoint | null = null
  #keepAlive: number | null = null
  #unmasker: FrameUnmasker | null = null
  #isWebSocket = false
  #isCounted = false
  #isClosed = false

  constructor(node: Incarnation, socket: Socket) {
    this.#node = node
    this.#socket = socket
    this.ref()
    if (readPrivateField(socket, 'kSetKeepAlive'))
      this.setKeepAlive(true, readPrivateField(socket, 'kSetKeepAliveInitialDelay') as number)
    Object.assign(socket, {
      _handle: this,
      _write: (chunk: Chunk['chunk'], encoding: BufferEncoding, done: Done) =>
        this.#write([{ chunk, encoding }], done),
      _writev: (chunks: Chunk[], done: Done) => this.#write(chunks, done),
      _final: (done: Done) =>
        this.#whenConnected(() => {
          this.#endpoint?.shutDown()
          done()
        }),
      // After a crash or the run, as on garbage collection, no event may start a reconnection.
      _destroy: (error: Error | null, done: Done) => {
        if (!node.isAlive || getCurrentOwner() === null) return
        this.#requireOwner()
        Socket.prototype._destroy.call(socket, error, done)
      },
      resetAndDestroy: () => {
        this.#requireOwner()
        this.#endpoint?.close(true)
        return socket.destroy()
      },
    })
    // An HTTP parser is native, and would keep the whole run in memory.
    node.run.cleanups.push(() => {
      const { parser } = socket as { parser?: { remove?(): void; close?(): void } }
      parser?.remove?.()
      parser?.close?.()
    })
  }

  static findEndpoint(socket: object): Endpoint | null {
    const handle: unknown = Reflect.get(socket, '_handle')
    return handle instanceof SocketHandle ? handle.#endpoint : null
  }

  attach(endpoint: Endpoint, port: SocketAddress['port'], remote: SocketAddress): void {
    const socket = this.#socket
    const { instance } = this.#node
    const address = isLoopback(remote.address) ? loopback : getNodeAddress(instance, instance.id)
    Object.assign(this, {
      getsockname: createAddressGetter({ address, port }),
      getpeername: createAddressGetter(remote),
    })
    this.#endpoint = endpoint
    endpoint.keepAlive(this.#keepAlive)
    // Events have the `AsyncLocalStorage` values of the code that opened the connection.
    const scope = new AsyncResource(socketResourceType)
    endpoint.listener = {
      connected: () => scope.runInAsyncScope(() => this.#establish()),
      read: (bytes) => scope.runInAsyncScope(() => this.#read(bytes)),
      drained: () => idleTimers.get(socket)?.refresh(),
      failed: (code) => {
        const error = socket.connecting
          ? createSocketError(code, 'connect', { ...remote })
          : createSocketError(code, 'read')
        scope.runInAsyncScope(() => socket.destroy(error))
      },
    }
  }

  readStart(): void {
    if (getCurrentOwner() === this.#node) this.#endpoint?.resume()
  }

  readStop(): void {}

  getAsyncId(): number {
    return -1
  }

  /** Node.js calls `readStart` only while this is false. */
  get reading(): boolean {
    return false
  }

  set reading(_: boolean) {}

  setKeepAlive(isOn: boolean, delaySeconds: number): void {
    this.#keepAlive = isOn ? seconds(delaySeconds) || defaultKeepAlive : null
    this.#endpoint?.keepAlive(this.#keepAlive)
  }

  ref(isCounted = !this.#isClosed): void {
    this.#node.refCount += Number(isCounted) - Number(this.#isCounted)
    this.#isCounted = isCounted
  }

  unref(): void {
    this.ref(false)
  }

  close(done: () => void): void {
    this.#isClosed = true
    this.unref()
    idleTimers.get(this.#socket)?.close()
    this.#endpoint?.close()
    // After the `error` event, and the promise callbacks that it makes ready.
    this.#node.setTimer('socket', 0, done)
  }

  #establish(): void {
    const socket = this.#socket
    Object.assign(socket, { connecting: false })
    idleTimers.get(socket)?.refresh()
    socket.emit('connect')
    socket.emit('ready')
  }

  #read(bytes: string | null): boolean {
    const socket = this.#socket
    idleTimers.get(socket)?.refresh()
    this.bytesRead += bytes?.length ?? 0
    if (bytes?.startsWith('HTTP/1.1 101') && upgradeHeader.test(bytes))
      this.#unmasker ??= new FrameUnmasker()
    if (bytes !== null) return socket.push(fromLatin1(bytes))
    socket.push(null)
    // Emits `end` even if nobody is reading.
    socket.read(0)
    return false
  }

  #write(chunks: readonly Chunk[], done: Done): void {
    this.#whenConnected(() => {
      const bytes = chunks.map(({ chunk, encoding }) => toLatin1(chunk, encoding)).join('')
      this.bytesWritten += bytes.length
      idleTimers.get(this.#socket)?.refresh()
      const sent = this.#unmasker?.unmask(bytes) ?? bytes
      const nameType = this.#node.run.getMessageNamer(this.#endpoint!.wire.node)
      // The calls of HTTP/2 have names already, and one write is only a frame.
      if (nameType && !this.#endpoint!.isHttp2)
        this.#endpoint!.setDataType(this.#findType(sent, nameType))
      this.#endpoint!.write(sent, done)
    }, done)
  }

  /** Applies the option `messageType` to one write, or to the message in it on a WebSocket. */
  #findType(bytes: string, nameType: MessageNamer): string | undefined {
    this.#isWebSocket ||= upgradeHeader.test(bytes)
    const data = this.#isWebSocket ? findPayload(bytes) : fromLatin1(bytes)
    return data && reportMisuse(this.#node, getNamedType)(data, nameType)
  }

  #whenConnected(proceed: () => void, done?: Done): void {
    const socket = this.#socket
    // Native code may still write after the run, where an error would end the process.
    if (getCurrentOwner() === null) return
    this.#requireOwner()
    if (!socket.connecting) proceed()
    else {
      const fail = () => done?.(createSocketError('ECANCELED', 'write'))
      socket.once('close', fail).once('connect', () => {
        socket.off('close', fail)
        proceed()
      })
    }
  }

  #requireOwner(): void {
    const caller = getCurrentOwner() as Incarnation | null
    if (caller === this.#node && caller.isAlive) return
    // A pool uses its sockets from callbacks, whose stack has no line of the user's.
    const source = formatFrame(findUserFrame(this.#origin))
    const opened = source === null ? '' : ` (opened at ${source})`
    throw (caller ?? this.#node).refuse(
      `used a socket of ${this.#node.isAlive ? `'${this.#node.name}'` : 'a crashed node or an earlier run'}${opened}`,
      "Create clients inside the node's function and use them with handle.run, or run the code with program().",
    )
  }
}

export function createAddressGetter({ address, port }: SocketAddress): (result: object) => void {
  return (result) => {
    Object.assign(result, { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port })
  }
}
