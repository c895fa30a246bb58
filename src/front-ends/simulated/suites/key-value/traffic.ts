import { testNodeName } from '../../../../real-code/inline/run/run-state.ts'
import { cutMiddle, escapeControlCharacters } from '../../../../simulator/data/format.ts'
import type { AnyMessage } from '../../../../simulator/node/context.ts'
import { readPacket } from '../../../../simulator/node/packet.ts'
import { hasBinaryBytes, quoteBinary } from '../../../../simulator/trace/binary-text.ts'

const replyLength = 160

interface Chunk {
  readonly from: string
  readonly connection: string
  readonly bytes: string
}

/** A packet with which the client has opened a connection, or sent data on it. */
interface Use {
  readonly to: string
  readonly connection: string
}

/** The lengths of both lists at some moment. */
interface Position {
  readonly chunks: number
  readonly uses: number
}

/** Observes what the servers send: to time the steps, and to quote their replies in reports. */
export class Traffic {
  /** Called when a server sends data to another. It runs in the sender's event. */
  onPeerMessage: ((from: string, to: string) => void) | null = null
  hasPeerMessages = false
  private readonly toClient: Chunk[] = []
  private readonly uses: Use[] = []

  /** Marks the present, for `quoteReply`. */
  get position(): Position {
    return { chunks: this.toClient.length, uses: this.uses.length }
  }

  add(from: string, to: string, message: AnyMessage, connection: string): void {
    const packet = readPacket(message)
    if (from === testNodeName && (packet?.type === 'SYN' || packet?.type === 'DATA'))
      this.uses.push({ to, connection })
    if (from === testNodeName || from === to || (packet !== null && !('bytes' in packet))) return
    if (to !== testNodeName) {
      this.hasPeerMessages = true
      this.onPeerMessage?.(from, to)
    }
    // Requests share a connection of HTTP/2, and the error of a gRPC client quotes the status.
    else if (packet !== null && !('isHttp2' in packet))
      this.toClient.push({ from, connection, bytes: packet.bytes })
  }

  /**
   * Returns what a server has sent to the client since a position, unless that may have been meant
   * for another request.
   * @param hasFailed Such a request may have got no reply at all.
   */
  quoteReply(server: string, since: Position, hasFailed: boolean): string | undefined {
    const chunks = this.toClient.slice(since.chunks).filter(({ from }) => from === server)
    const uses = hasFailed ? this.uses.slice(since.uses).filter(({ to }) => to === server) : []
    const connections = new Set([...chunks, ...uses].map(({ connection }) => connection))
    const isOwn = connections.size === 1 && chunks.length > 0 && (!hasFailed || uses.length > 0)
    return isOwn ? quote(chunks) : undefined
  }

  /** Returns a sentence on the last data that the client was sent; `''` if there is none. */
  describeLastReply(): string {
    const last = this.toClient.at(-1)
    if (last === undefined) return ''
    const chunks = this.toClient.filter(({ connection }) => connection === last.connection)
    return `The last answer came from ${last.from}: ${quote(chunks)}`
  }
}

/** Of HTTP, keeps the status and the body of the last response. */
function quote(chunks: readonly Chunk[]): string {
  const bytes = chunks.map((chunk) => chunk.bytes).join('')
  const response = /^HTTP\/1\.\d (.*?)\r\n(.*?)\r\n\r\n(.*)/s.exec(
    bytes.slice(bytes.lastIndexOf('HTTP/1.')),
  )
  const [, status = '', headers = '', body = bytes] = response ?? []
  const content = /chunked/i.test(headers) ? body.replace(/(^|\r\n)[\da-f]+\r\n/gi, '') : body
  if (hasBinaryBytes(content)) return `${status} ${quoteBinary(content, replyLength)}`.trim()
  const text = Buffer.from(`${status} ${content}`.trim(), 'latin1').toString()
  return cutMiddle(escapeControlCharacters(text), replyLength)
}
