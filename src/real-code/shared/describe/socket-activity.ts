import { shorten } from '../../../simulator/data/format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Connection, NodeId } from '../../../simulator/node/context.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import { gatewayReplies, type Packet, type TcpData } from '../../../simulator/node/packet.ts'
import { isControlPacket } from '../../../simulator/trace/http2-text.ts'
import { formatRefusal, formatTcpData } from '../../../simulator/trace/packet-text.ts'
import { findRequestLine, findStatusLine } from '../../../simulator/trace/wire/http.ts'
import {
  type CodeSource,
  type ConnectionLog,
  getConnectionLogs,
  type SourceTracker,
} from './connection-log.ts'
import type { EventNotes } from './event-notes.ts'
import type { Origin } from './origin.ts'

const redisPort = 6379

/** One TCP connection, as one of its ends sees it. */
interface ConnectionState {
  /** Such as `connection #2 to server:8080`. */
  readonly name: string
  readonly isOutgoing: boolean
  isEstablished: boolean
  isHttp: boolean
  isToDatabase?: boolean
  /** Whether this end has sent its FIN. */
  hasEnded?: boolean
  /** The SYN of a connection to the node itself. */
  loopbackSyn?: Packet
  /** Kept only for an outgoing connection. */
  log?: ConnectionLog
  /** The HTTP requests that have no response yet, oldest first. */
  readonly requests: string[]
}

/** Describes a node's network traffic as requests, responses and broken connections. */
export class SocketActivity {
  private readonly notes: EventNotes
  private readonly instance: NodeInstance
  private readonly getTracker: () => SourceTracker
  private readonly connectionStates = new Map<Connection, ConnectionState>()
  /** The code that first wrote to each connection since it last sent data. */
  private readonly writers = new Map<Connection, Origin | undefined>()
  /** While a write that has waited for its connection is made: the code that asked for it. */
  private deferred: { readonly source: CodeSource; readonly origin: Origin | undefined } | undefined

  constructor(notes: EventNotes, instance: NodeInstance, getTracker: () => SourceTracker) {
    this.notes = notes
    this.instance = instance
    this.getTracker = getTracker
  }

  /** Returns a function that makes a write later, on behalf of the code that is running now. */
  deferWrite(write: () => void): () => void {
    const writer = {
      source: this.getTracker().findSource(false),
      origin: this.notes.captureOrigin(),
    }
    return () => {
      // Without a line of the user's on the stack, the connection knows as much.
      this.deferred = writer.source.link === 'stack' ? writer : undefined
      try {
        write()
      } finally {
        this.deferred = undefined
      }
    }
  }

  /** Data is sent at the end of the event, when the code that wrote it is no longer running. */
  noteWrite(connection: Connection, length: number): void {
    const tracked = this.connectionStates.get(connection)
    const writes = tracked?.log?.writes
    const at = this.instance.environment.now
    writes?.push({
      end: (writes.at(-1)?.end ?? 0) + length,
      at,
      operation: this.getTracker().findOperation?.(),
      source: this.deferred?.source ?? this.getTracker().findSource(tracked!.isToDatabase === true),
    })
    if (!this.writers.has(connection))
      this.writers.set(connection, this.deferred?.origin ?? this.notes.captureOrigin())
  }

  noteSent(packet: Packet, peer: NodeId, connection: Connection): void {
    const tracked = this.connectionStates.get(connection)
    if (packet.type === 'FIN' && tracked) tracked.hasEnded = true
    if (packet.type === 'SYN') {
      const opened = this.open(connection, `to ${peer}:${packet.port}`, true)
      if (peer === this.instance.id) opened.loopbackSyn = packet
      this.startLog(connection, peer, packet.port)
      this.notes.addEffect({
        text: `opens ${opened.loopbackSyn ? `a connection to its own port ${packet.port}` : opened.name}`,
        origin: this.notes.captureOrigin(),
        isTraffic: true,
      })
    } else if (packet.type === 'UDP') {
      const text = `sends a datagram ${formatData(packet.bytes)} to ${peer}:${packet.port}`
      this.notes.addEffect({ text, origin: this.notes.captureOrigin() })
    } else if (packet.type === 'DATA') {
      const text = `sends ${peer} ${formatData(packet, tracked)}`
      // The database's own list of commands shows the exchange with it.
      if (!tracked?.isToDatabase && !isControlPacket(packet))
        this.notes.addEffect({ text, origin: this.writers.get(connection), isTraffic: true })
      this.writers.delete(connection)
    }
  }

  /** Notes that the program has closed its end. */
  noteClosed(connection: Connection): void {
    const tracked = this.connectionStates.get(connection)
    this.connectionStates.delete(connection)
    if (tracked === undefined || isIdleHttp(tracked)) return
    this.notes.isAnomaly ||= tracked.requests.length > 0
    const text = `closes ${tracked.name}${formatUnanswered(tracked)}`
    this.notes.addEffect({ text, origin: this.notes.captureOrigin() })
  }

  noteReceived(packet: Packet, peer: NodeId, connection: Connection): void {
    const tracked = this.connectionStates.get(connection)
    const reads = tracked?.log?.reads
    const at = this.instance.environment.now
    if (packet.type === 'DATA')
      reads?.push({ end: (reads.at(-1)?.end ?? 0) + packet.bytes.length, at, settled: [] })
    if (packet.type === 'SYN') {
      const { name } = this.open(connection, `from ${peer}`, false)
      this.notes.addCause({ text: `gets ${name} on port ${packet.port}` }, false)
    } else if (packet.type === 'UDP')
      this.notes.addCause({ text: `gets a datagram ${formatData(packet.bytes)} from ${peer}` })
    else if (packet.type === 'DATA') {
      const sender = gatewayReplies.has(packet) ? 'a gateway' : peer
      this.notes.addCause(
        { text: `gets ${formatData(packet, tracked)} from ${sender}` },
        !tracked?.isToDatabase && !isControlPacket(packet),
      )
    } else if (tracked === undefined) return
    else if (packet.type === 'ACCEPT') {
      tracked.isEstablished = true
      this.notes.addCause({ text: `has established ${tracked.name}` }, false)
    } else if (packet.type === 'FIN' || packet.type === 'RST' || packet.type === 'disconnected') {
      this.connectionStates.delete(connection)
      const ending = formatEnding(packet, tracked, peer)
      // No call reports such a refusal. Without the connection's number, repetitions share a row.
      const ownRefusal = formatRefusal(tracked.loopbackSyn ?? null, peer)
      const text = ownRefusal
        ? `connects to itself → ${ownRefusal} (ECONNREFUSED)`
        : `loses ${tracked.name}: ${ending}${formatUnanswered(tracked)}`
      this.notes.isRefusal = ownRefusal === null && isRefusal(packet, tracked)
      // Only endings with an error code, such as `(ECONNRESET)`, end in a parenthesis.
      const isBroken = ending.endsWith(')') || tracked.requests.length > 0
      this.notes.isAnomaly ||=
        isBroken || (tracked.isOutgoing && !tracked.isHttp && !tracked.hasEnded)
      this.notes.addCause({ text }, isBroken || !(isIdleHttp(tracked) || tracked.hasEnded))
    }
  }

  /** Runs `receive`, which passes a packet to its socket, and notes who has waited for its data. */
  trackReceipt(packet: Packet, connection: Connection, receive: () => void): void {
    const { log, isToDatabase = false } = this.connectionStates.get(connection) ?? {}
    if (log === undefined) receive()
    else {
      const settled = this.getTracker().trackReceipt(receive, isToDatabase)
      if (packet.type === 'DATA') log.reads.at(-1)!.settled = settled
    }
  }

  /** Notes a read under the fault `rechunked-tcp`, which may differ from what arrived. */
  noteRechunked(bytes: string): void {
    this.notes.addCause({ text: `reads ${formatData(bytes)} as one 'data' chunk` })
  }

  /** Notes a refused connection, which the program never saw. */
  noteRefused(connection: Connection): void {
    this.connectionStates.delete(connection)
  }

  /** Lists the HTTP requests, sent or received, that have no response yet. */
  listUnanswered(): string[] {
    return [...this.connectionStates.values()].flatMap(({ requests, name, isOutgoing }) =>
      requests.map(
        (request) => `${isOutgoing ? 'the' : 'its own'} response to ${request} on ${name}`,
      ),
    )
  }

  /** Forgets the connections of a process that has ended. */
  clear(): void {
    this.connectionStates.clear()
    this.writers.clear()
  }

  listConnections(): string[] {
    return [...this.connectionStates.keys()]
  }

  private startLog(connection: Connection, peer: NodeId, port: number | string): void {
    const { environment, incarnation } = this.instance
    const isToDatabase = environment.getDeclaration(peer).definition.database !== undefined
    // A Redis client connects when it is created, and queues commands until it is ready.
    const isOpenedOnDemand = port !== redisPort
    const isOpen = () =>
      this.instance.incarnation === incarnation && this.connectionStates.has(connection)
    const opener = this.getTracker().findOperation?.()
    const log = { opener, writes: [], reads: [], isOpenedOnDemand, isOpen }
    Object.assign(this.connectionStates.get(connection)!, { log, isToDatabase })
    getConnectionLogs(environment).set(connection, log)
  }

  private open(connection: Connection, direction: string, isOutgoing: boolean): ConnectionState {
    const name = `connection #${/\d+$/.exec(connection)?.[0]} ${direction}`
    const tracked = {
      name,
      isOutgoing,
      isEstablished: !isOutgoing,
      isHttp: false,
      requests: [],
    }
    this.connectionStates.set(connection, tracked)
    return tracked
  }
}

/** The timeline shortens all data but that of the failing step. */
const dataLengthMax = 2_000

/** Formats data, and pairs each HTTP response with its request. */
export function formatData(data: TcpData | string, tracked?: ConnectionState): string {
  const text = formatTcpData(data, dataLengthMax)
  if (tracked === undefined || typeof data === 'string' || data.isHttp2) return text
  const { bytes } = data
  const request = findRequestLine(bytes)
  const status = findStatusLine(bytes)
  if (request !== undefined) {
    tracked.isHttp = true
    tracked.requests.push(shorten(request, 40))
  }
  if (status === undefined || status.startsWith('100')) return text
  // After status 101 the connection carries another protocol.
  tracked.isHttp = !status.startsWith('101')
  const answered = tracked.requests.shift()
  return answered === undefined ? text : `${text} for ${answered}`
}

/** Closing an HTTP connection between requests is routine, so explanations omit it. */
function isIdleHttp({ isHttp, requests }: ConnectionState): boolean {
  return isHttp && requests.length === 0
}

function formatUnanswered({ requests }: ConnectionState): string {
  return requests.length === 0 ? '' : `, with no response to ${requests.join(', ')}`
}

function isRefusal(ending: Packet, { isEstablished }: ConnectionState): boolean {
  return !isEstablished && !(ending.type === 'disconnected' && ending.reason === 'timed out')
}

function formatEnding(packet: Packet, tracked: ConnectionState, peer: NodeId): string {
  const reason = packet.type === 'disconnected' ? packet.reason : packet.type
  if (reason === 'timed out') return 'nothing got through in time (ETIMEDOUT)'
  if (isRefusal(packet, tracked)) return `${peer} did not accept it (ECONNREFUSED)`
  return reason === 'reset' || reason === 'RST' ? 'it is reset (ECONNRESET)' : `${peer} closed it`
}

/** @param delay in ms */
export function describeSocketTimeout(delay: number): string {
  return `closes a socket after its timeout of ${formatTime(1_000 * delay)}`
}
