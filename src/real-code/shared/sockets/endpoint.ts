import { activeSample } from '../../../platform/progress/event-sample.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { createDataPacket, type Packet } from '../../../simulator/node/packet.ts'
import { createSocketError, type ErrorCode } from '../system-error.ts'
import { segmentSize, windowSize } from './packets.ts'
import type { SocketHost } from './socket-host.ts'

/** Delivers packets to the peer exactly once and in order. */
export interface Wire {
  /** The peer's node. */
  readonly node: NodeId
  readonly connection: string
  /** @param type Replaces the type that faults and traces see. Only async nodes can receive that. */
  send(packet: Packet, type?: string): void
  close(): void
}

/** The socket that owns an endpoint. */
interface EndpointListener {
  connected(): void
  /** Receives bytes, or `null` at end of stream. Returns false to apply backpressure. */
  read(bytes: string | null): boolean
  /** Called when a write that had to wait for the window is complete. */
  drained(): void
  failed(code: ErrorCode): void
}

/** Linux's default keep-alive time. */
export const defaultKeepAlive = seconds(7_200)

const CONNECT_PROBE_INTERVAL = seconds(1)

/** Under the fault `rechunked-tcp`, one read in this many returns only a part of the data. */
const SPLIT_READ_ONE_IN = 3

const splitRandoms = new WeakMap<SocketHost, Random>()

/** A separate random stream, so that the fault does not shift the program's own random numbers. */
function getSplitRandom(owner: SocketHost): Random {
  const { host, pid } = owner
  return getOrCreate(splitRandoms, owner, () => host.environment.random(`tcp/${host.id}/${pid}`))
}

/** The kernel's side of one end of a TCP connection: flow control, keep-alive and half-close. */
export class Endpoint {
  listener!: EndpointListener
  isEstablished = false
  /** Set by the HTTP/2 session that uses it. Its packets then say so. */
  isHttp2 = false
  private readonly owner: SocketHost
  /** The async context in which the connection was opened. Its callbacks run in it. */
  readonly context: SocketHost['jobs']['context']
  /** An outgoing connection replaces it once the recipient is known. */
  wire: Wire
  private outbox = ''
  private dataType: string | undefined
  /** The remaining send window, in bytes. */
  private credit = windowSize
  /** Called once all written data has fitted into the peer's window. */
  private onWritten: ((error?: Error) => void) | null = null
  /** A write that waits for the window keeps the process alive. */
  private isWriteBlocked = false
  /** The bytes of a blocked write that were unsent when `takeWriteProgress` last checked. */
  private checkedUnsentLength = 0
  /** Received chunks that are not yet read; `null` marks the end of the stream. */
  private readonly inbox: (string | null)[] = []
  private isReading = true
  /** Whether a read under the fault `rechunked-tcp` is scheduled. */
  private isReadScheduled = false
  /** Bytes that were read but not yet reported to the peer in a window update. */
  private unacknowledgedBytes = 0
  private hasReceivedEnd = false
  /** Becomes `reset` after the first write to a closed peer, which would respond with RST. */
  private peer: 'open' | 'closed' | 'reset' = 'open'
  private isClosed = false
  private isHeld = false
  private cancelKeepAlive: (() => void) | null = null
  private keepAliveInterval: Micros | null = null
  private hasSentKeepAlive = false

  constructor(owner: SocketHost, wire: Wire) {
    this.owner = owner
    this.context = owner.jobs.context
    this.wire = wire
  }

  receive(packet: Packet): void {
    // Data that arrived before the connection ended is read first.
    if (this.isReadScheduled && endsConnection(packet)) this.deliverInbox()
    if (this.isClosed) return
    if (packet.type === 'DATA') this.receiveData(packet.bytes)
    else if (packet.type === 'FIN') this.receiveData(null)
    else if (packet.type === 'WINDOW') this.extendWindow(packet.read)
    else if (packet.type === 'RST') this.listener.failed('ECONNRESET')
    else if (packet.type === 'ACCEPT' && !this.isEstablished) {
      this.isEstablished = true
      this.keepAlive(this.keepAliveInterval)
      this.listener.connected()
    } else if (packet.type === 'disconnected') {
      this.peer = 'closed'
      if (packet.reason === 'timed out') this.listener.failed('ETIMEDOUT')
      else if (!this.isEstablished)
        this.listener.failed(this.hasSentKeepAlive ? 'ETIMEDOUT' : 'ECONNREFUSED')
      else if (packet.reason === 'reset' || this.onWritten !== null)
        this.listener.failed('ECONNRESET')
      else this.receiveData(null)
    }
  }

  /** Writes within one event are sent together, as they usually arrive together in reality. */
  write(bytes: string, done: (error?: Error) => void): void {
    if (this.peer !== 'open') {
      const error = this.peer === 'reset' ? createSocketError('EPIPE', 'write') : undefined
      this.peer = 'reset'
      done(error)
      return
    }
    if (this.tryWrite(bytes)) done()
    else {
      this.enqueue(bytes)
      this.onWritten = done
      this.checkedUnsentLength = this.outbox.length
      this.setWriteBlocked(true)
    }
  }

  /** Writes the bytes if they fit the window. Returns false otherwise. */
  tryWrite(bytes: string): boolean {
    const fits = this.peer === 'open' && this.outbox.length + bytes.length <= this.credit
    if (fits) this.enqueue(bytes)
    return fits
  }

  /**
   * Returns whether a blocked write has advanced since the previous call. Its socket is then not
   * idle, as in `Socket.prototype._onTimeout` of Node's `net`.
   */
  takeWriteProgress(): boolean {
    const hasAdvanced = this.isWriteBlocked && this.outbox.length < this.checkedUnsentLength
    this.checkedUnsentLength = this.outbox.length
    return hasAdvanced
  }

  /** Names the type of the data that is written next. Different types travel in separate packets. */
  setDataType(type: string | undefined): void {
    if (type !== this.dataType) this.flush()
    this.dataType = type
  }

  /**
   * Keeps the unsent data back until `release`, or until the socket is closed. It counts as still in
   * the process, and so is lost if that exits. Returns false if it is held already.
   */
  hold(): boolean {
    const wasHeld = this.isHeld
    this.isHeld = true
    return !wasHeld
  }

  release(): void {
    this.isHeld = false
    if (!this.isClosed) this.extendWindow(0)
  }

  flush(): void {
    if (this.isHeld) return
    const { host, launch } = this.owner
    while (this.outbox !== '' && this.credit > 0 && !this.isClosed) {
      let size = Math.min(this.outbox.length, this.credit, segmentSize)
      if (launch.fragmentation && host.ctx.random.chance(launch.fragmentation))
        size = host.ctx.random.int(1, size)
      this.wire.send(createDataPacket(this.outbox.slice(0, size), this.isHttp2), this.dataType)
      this.outbox = this.outbox.slice(size)
      this.credit -= size
    }
    // Further data may wait in the socket, behind a blocked write.
    if (this.outbox === '' && !this.isWriteBlocked)
      activeSample?.noteAllSent(host, this.wire.connection)
  }

  /** Leaves what arrives in the inbox, until `resume`. */
  pause(): void {
    this.isReading = false
  }

  /** Resumes delivery after backpressure or a pause. */
  resume(): void {
    if (this.isReading) return
    this.isReading = true
    // A request is pending I/O: it keeps the process alive, and completes after a delay in µs.
    if (this.inbox.length > 0) this.owner.scheduleRequest('system', 0, () => this.drainInbox())
  }

  /** Closes the sending direction. */
  shutDown(): void {
    this.isHeld = false
    this.flush()
    if (this.peer === 'open') this.wire.send({ type: 'FIN' })
  }

  /** Sets the keep-alive interval in µs; `null` disables it. */
  keepAlive(interval: Micros | null): void {
    this.keepAliveInterval = interval
    this.cancelKeepAlive?.()
    // A connecting endpoint always probes, because the peer may have given up sending its ACCEPT.
    const delay = this.isEstablished ? interval : CONNECT_PROBE_INTERVAL
    if (delay === null || this.peer !== 'open' || this.isClosed) return
    this.cancelKeepAlive = this.owner.setSystemTimer(delay, () => {
      this.hasSentKeepAlive = true
      this.wire.send({ type: 'KEEPALIVE' })
      this.keepAlive(interval)
    })
  }

  /** Closing with unread data resets the connection. */
  close(sendsReset = typeof this.inbox[0] === 'string'): void {
    if (this.isClosed) return
    this.isHeld &&= this.owner.hasExited
    this.flush()
    this.isClosed = true
    this.setWriteBlocked(false)
    this.keepAlive(null)
    if (sendsReset && this.peer === 'open') this.wire.send({ type: 'RST' })
    this.wire.close()
    if (!this.owner.hasExited) this.onWritten?.(createSocketError('ECANCELED', 'write'))
  }

  private setWriteBlocked(isBlocked: boolean): void {
    this.owner.refCount += Number(isBlocked) - Number(this.isWriteBlocked)
    this.isWriteBlocked = isBlocked
  }

  private enqueue(bytes: string): void {
    const { host, pendingFlushes, describer, hasExited } = this.owner
    if (hasExited) return
    describer?.sockets.noteWrite(this.wire.connection, bytes.length)
    activeSample?.noteWrite(host, this.wire.connection)
    if (this.outbox === '') pendingFlushes.push(this)
    this.outbox += bytes
  }

  private extendWindow(bytesRead: number): void {
    this.credit += bytesRead
    this.flush()
    const { onWritten } = this
    if (this.outbox !== '') return
    this.onWritten = null
    this.setWriteBlocked(false)
    if (onWritten === null) return
    this.listener.drained()
    onWritten()
  }

  private receiveData(bytes: string | null): void {
    if (this.hasReceivedEnd) return
    this.hasReceivedEnd = bytes === null
    if (this.isReading && this.inbox.length === 0 && !this.owner.hasFault('rechunked-tcp'))
      this.deliver(bytes)
    else {
      this.inbox.push(bytes)
      this.drainInbox()
    }
  }

  private drainInbox(): void {
    if (this.isReadScheduled) return
    if (this.owner.hasFault('rechunked-tcp')) this.scheduleRead(0)
    else this.deliverInbox()
  }

  /** Reads in a later event, so that all packets that wait for the node arrive first. */
  private scheduleRead(delay: Micros): void {
    if (!this.isReading || this.inbox.length === 0 || this.isClosed) return
    this.isReadScheduled = true
    this.owner.scheduleRequest('system', delay, () => {
      this.isReadScheduled = false
      if (!this.isReading || this.inbox.length === 0 || this.isClosed) return
      try {
        const bytes = this.takeRechunked()
        if (bytes !== null) this.owner.describer?.sockets.noteRechunked(bytes)
        this.deliver(bytes)
      } finally {
        this.scheduleRead(1)
      }
    })
  }

  /** Removes all waiting bytes from the inbox, or a random prefix of them, or else the end mark. */
  private takeRechunked(): string | null {
    const { inbox } = this
    if (inbox[0] === null) return inbox.pop() as null
    const bytes = inbox.splice(0, inbox.length - Number(inbox.at(-1) === null)).join('')
    const random = getSplitRandom(this.owner)
    let size = Math.min(bytes.length, segmentSize)
    if (size > 1 && random.chance(1, SPLIT_READ_ONE_IN)) size = random.int(1, size - 1)
    if (size < bytes.length) inbox.unshift(bytes.slice(size))
    return bytes.slice(0, size)
  }

  private deliverInbox(): void {
    while (this.isReading && this.inbox.length > 0 && !this.isClosed)
      this.deliver(this.inbox.shift() as string | null)
  }

  private deliver(bytes: string | null): void {
    this.unacknowledgedBytes += bytes?.length ?? 0
    if (this.unacknowledgedBytes >= segmentSize && this.peer === 'open') {
      this.wire.send({ type: 'WINDOW', read: this.unacknowledgedBytes })
      this.unacknowledgedBytes = 0
    }
    this.isReading = this.listener.read(bytes)
  }
}

function endsConnection({ type }: Packet): boolean {
  return type === 'RST' || type === 'disconnected'
}
