import type { Connection, NodeId } from '../../node/context.ts'
import { findRequestLine, findStatusLine, formatTcpData } from '../../trace/packet-text.ts'
import type { Packet } from '../sockets/packets.ts'
import type { Origin } from './async-calls.ts'
import type { EventNotes, EventRef } from './event-notes.ts'

/** One TCP connection, as one of its ends sees it. */
interface Conversation {
  /** Such as `connection #2 to server:8080`. */
  readonly name: string
  readonly isOutgoing: boolean
  isEstablished: boolean
  isHttp: boolean
  /** The event that last sent data on it. */
  lastSend?: EventRef
  /** The HTTP requests that have no response yet, oldest first. */
  readonly requests: string[]
}

/** Describes a node's network traffic as requests, responses and broken connections. */
export class SocketActivity {
  private readonly notes: EventNotes
  private readonly conversations = new Map<Connection, Conversation>()
  /** The code that first wrote to each connection since it last sent data. */
  private readonly writers = new Map<Connection, Origin | undefined>()

  constructor(notes: EventNotes) {
    this.notes = notes
  }

  /** Data is sent at the end of the event, when the code that wrote it is no longer running. */
  noteWrite(connection: Connection): void {
    if (!this.writers.has(connection)) this.writers.set(connection, this.notes.captureOrigin())
  }

  noteSent(packet: Packet, peer: NodeId, connection: Connection): void {
    const { notes } = this
    const conversation = this.conversations.get(connection)
    if (packet.type === 'SYN') {
      const { name } = this.open(connection, `to ${peer}:${packet.port}`, true)
      notes.addEffect({ text: `opens ${name}`, origin: notes.captureOrigin() })
    } else if (packet.type === 'UDP') {
      const text = `sends a datagram ${formatTcpData(packet.bytes)} to ${peer}:${packet.port}`
      notes.addEffect({ text, origin: notes.captureOrigin() })
    } else if (packet.type === 'DATA') {
      const text = `sends ${peer} ${formatData(packet.bytes, conversation)}`
      notes.addEffect({ text, origin: this.writers.get(connection) })
      this.writers.delete(connection)
      if (conversation) conversation.lastSend = notes.current
    }
  }

  /** Notes that the program has closed its end. */
  noteClosed(connection: Connection): void {
    const conversation = this.conversations.get(connection)
    this.conversations.delete(connection)
    if (conversation === undefined || isIdleHttp(conversation)) return
    this.notes.isAnomaly ||= conversation.requests.length > 0
    const text = `closes ${conversation.name}${formatUnanswered(conversation)}`
    this.notes.addEffect({ text, origin: this.notes.captureOrigin() })
  }

  noteReceived(packet: Packet, peer: NodeId, connection: Connection): void {
    const { notes } = this
    const conversation = this.conversations.get(connection)
    if (packet.type === 'SYN') {
      const { name } = this.open(connection, `from ${peer}`, false)
      notes.addCause({ text: `gets ${name} on port ${packet.port}` }, false)
    } else if (packet.type === 'UDP')
      notes.addCause({ text: `gets a datagram ${formatTcpData(packet.bytes)} from ${peer}` })
    else if (packet.type === 'DATA')
      notes.addCause({ text: `gets ${formatData(packet.bytes, conversation)} from ${peer}` })
    else if (conversation === undefined) return
    else if (packet.type === 'ACCEPT') {
      conversation.isEstablished = true
      notes.addCause({ text: `has established ${conversation.name}` }, false)
    } else if (packet.type === 'FIN' || packet.type === 'RST' || packet.type === 'disconnected') {
      this.conversations.delete(connection)
      const ending = formatEnding(packet, conversation, peer)
      const text = `loses ${conversation.name}: ${ending}${formatUnanswered(conversation)}`
      const isBroken = ending.endsWith(')') || conversation.requests.length > 0
      notes.isAnomaly ||= isBroken
      notes.dependOn(conversation.lastSend)
      notes.addCause({ text }, isBroken || !isIdleHttp(conversation))
    }
  }

  /** Notes a read under the fault `rechunked-tcp`, which may differ from what arrived. */
  noteRechunked(bytes: string): void {
    this.notes.addCause({ text: `reads ${formatTcpData(bytes)} as one 'data' chunk` })
  }

  /** Notes a refused connection, which the program never saw. */
  noteRefused(connection: Connection): void {
    this.conversations.delete(connection)
  }

  /** Lists the HTTP requests, sent or received, that have no response yet. */
  listUnanswered(): string[] {
    return [...this.conversations.values()].flatMap(({ requests, name, isOutgoing }) =>
      requests.map(
        (request) => `${isOutgoing ? 'the' : 'its own'} response to ${request} on ${name}`,
      ),
    )
  }

  /** Forgets the connections of a process that has ended. */
  clear(): void {
    this.conversations.clear()
    this.writers.clear()
  }

  private open(connection: Connection, direction: string, isOutgoing: boolean): Conversation {
    const name = `connection #${/\d+$/.exec(connection)?.[0]} ${direction}`
    const conversation = {
      name,
      isOutgoing,
      isEstablished: !isOutgoing,
      isHttp: false,
      requests: [],
    }
    this.conversations.set(connection, conversation)
    return conversation
  }
}

/** Formats data, and pairs each HTTP response with its request. */
function formatData(bytes: string, conversation: Conversation | undefined): string {
  const text = formatTcpData(bytes)
  if (conversation === undefined) return text
  const [request, status] = [findRequestLine(bytes), findStatusLine(bytes)]
  if (request !== undefined) {
    conversation.isHttp = true
    conversation.requests.push(request.length > 40 ? `${request.slice(0, 40)}…` : request)
  }
  if (status === undefined || status.startsWith('100')) return text
  // After status 101 the connection carries another protocol.
  conversation.isHttp = !status.startsWith('101')
  const answered = conversation.requests.shift()
  return answered === undefined ? text : `${text} for ${answered}`
}

/** HTTP connections come and go between requests, which no reader needs to see. */
function isIdleHttp({ isHttp, requests }: Conversation): boolean {
  return isHttp && requests.length === 0
}

function formatUnanswered({ requests }: Conversation): string {
  return requests.length === 0 ? '' : `, with no response to ${requests.join(', ')}`
}

function formatEnding(packet: Packet, { isEstablished }: Conversation, peer: NodeId): string {
  const reason = packet.type === 'disconnected' ? packet.reason : packet.type
  if (reason === 'timed out') return 'nothing got through in time (ETIMEDOUT)'
  if (!isEstablished) return `${peer} did not accept it (ECONNREFUSED)`
  return reason === 'reset' || reason === 'RST'
    ? `${peer} reset it (ECONNRESET)`
    : `${peer} closed it`
}
