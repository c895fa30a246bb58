// TCP and HTTP clients with which a scenario's own nodes talk to simulated Node.js programs.

import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage, ProgramContext, Wait } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { Packet } from '../../simulator/node/packet.ts'
import * as is from '../../simulator/options/checks.ts'
import { UnreadBytes } from '../../simulator/trace/wire/unread-bytes.ts'
import { isLocalhost, removeBrackets, resolveHostname } from '../shared/sockets/addresses.ts'
import { segmentSize, toLatin1 } from '../shared/sockets/packets.ts'
import { bindingWait, getPortOwners, sharesLocalhost } from '../shared/sockets/port-owners.ts'
import { toHeaders } from './http/header-fields.ts'
import { HttpParser, type MessageHead } from './http/parser.ts'

/**
 * A TCP connection from a generator node (`defineProgram`) to a Node.js program. While a read
 * waits, the node's other messages are dropped.
 */
export interface Line {
  /** False once either side has closed the connection. */
  readonly isOpen: boolean
  /** Sends bytes, or a string as UTF-8. */
  write(data: string | Uint8Array): void
  /** Returns the next bytes received, or `null` at end of stream or after `timeout` µs. */
  read(timeout: Micros): Wait<Uint8Array | null>
  /**
   * Returns the text before the next delimiter `mark`, such as a newline, or `null` at end of
   * stream or after `timeout` µs.
   */
  readUntil(mark: string, timeout: Micros): Wait<string | null>
  /** Closes the connection after the data already written. */
  close(): void
}

/**
 * Each node's connections by ID, so that data for one is buffered while the node waits on another.
 */
const connectionsByNode = new WeakMap<object, Map<string, ClientConnection>>()

class ClientConnection implements Line {
  isOpen = true
  isAccepted = false
  private readonly unread = new UnreadBytes()
  private unacknowledgedBytes = 0
  private readonly ctx: ProgramContext<Packet>
  private readonly connection: string
  private readonly nodeConnections: Map<string, ClientConnection>

  constructor(ctx: ProgramContext<Packet>, node: string, port: number) {
    this.ctx = ctx
    this.connection = ctx.connect(node)
    this.nodeConnections = (connectionsByNode.get(ctx) ?? new Map()).set(this.connection, this)
    connectionsByNode.set(ctx, this.nodeConnections)
    ctx.send(this.connection, {
      type: 'SYN',
      port,
      // A source port from Linux's ephemeral range.
      from: 32_768 + (Number(this.connection.split('#').at(-1)) % 28_232),
    })
  }

  write(data: string | Uint8Array): void {
    this.ctx.send(this.connection, { type: 'DATA', bytes: toLatin1(data) })
  }

  *read(timeout: Micros): Wait<Buffer | null> {
    const { unread } = this
    const hasBytes = yield* this.waitUntil(() => unread.length > 0, timeout)
    return hasBytes ? Buffer.from(unread.take(unread.length), 'latin1') : null
  }

  *readUntil(mark: string, timeout: Micros): Wait<string | null> {
    const { unread } = this
    const delimiter = toLatin1(mark)
    unread.waitFor(0)
    if (!unread.peek()!.includes(delimiter)) unread.waitFor(delimiter)
    if (!(yield* this.waitUntil(() => unread.peek() !== null, timeout))) return null
    const bytes = unread.take(unread.peek()!.indexOf(delimiter))
    unread.take(delimiter.length)
    return Buffer.from(bytes, 'latin1').toString()
  }

  close(): void {
    this.isOpen = false
    this.nodeConnections.delete(this.connection)
    this.ctx.close(this.connection)
  }

  *waitUntil(condition: () => boolean, timeout: Micros): Wait<boolean> {
    const { ctx } = this
    const deadline = ctx.steadyNow + timeout
    while (!condition()) {
      const received = this.isOpen
        ? yield* ctx.receive(Math.max(0, deadline - ctx.steadyNow))
        : null
      if (received === null) return false
      this.nodeConnections.get(received.caller.node)?.handlePacket(received.message)
    }
    return true
  }

  private handlePacket(packet: Packet): void {
    if (packet.type === 'ACCEPT') this.isAccepted = true
    if (packet.type === 'FIN' || packet.type === 'RST' || packet.type === 'disconnected')
      this.isOpen = false
    if (packet.type !== 'DATA') return
    this.unread.append(packet.bytes)
    this.unacknowledgedBytes += packet.bytes.length
    if (this.unacknowledgedBytes < segmentSize) return
    this.ctx.send(this.connection, { type: 'WINDOW', read: this.unacknowledgedBytes })
    this.unacknowledgedBytes = 0
  }
}

type ClientContext = ProgramContext<Packet> & { readonly instance: NodeInstance }

/** Returns `null` for a port of a shared localhost that has no owner. */
function* findRecipient(ctx: ClientContext, host: string, port: number): Wait<string | null> {
  const { instance } = ctx
  if (!sharesLocalhost(instance)) return host
  if (!isLocalhost(resolveHostname(instance, removeBrackets(host)) ?? '')) return host
  // Also lets time pass in a loop that retries after each refusal.
  yield* ctx.sleep(bindingWait)
  const recipient = getPortOwners(instance, 'TCP').selectRecipient(port, instance.id)
  return recipient === instance.id ? null : recipient
}

/**
 * Opens a TCP connection to a Node.js program: `yield* dial(ctx, 'n1:7000', ms(100))`. Returns
 * `null` if it is refused or not accepted within `timeout` µs.
 * @throws UsageError if `address` is not `node:port`.
 */
export function* dial<Message extends AnyMessage>(
  ctx: ProgramContext<Message>,
  address: string,
  timeout: Micros,
): Wait<Line | null> {
  const [, node, port] = /^(.+):(\d+)$/.exec(address) ?? []
  if (node === undefined)
    throw new UsageError(
      `Expected dial(ctx, address, timeout) with a node and a port, such as 'n1:7000', got '${address}'.`,
    )
  const client = ctx as unknown as ClientContext
  const recipient = yield* findRecipient(client, node, Number(port))
  if (recipient === null) return null
  const connection = new ClientConnection(client, recipient, Number(port))
  if (yield* connection.waitUntil(() => connection.isAccepted, timeout)) return connection
  connection.close()
  return null
}

/** The HTTP request that {@link httpCall} sends. */
export interface HttpQuestion {
  /** Timeout for the whole request, including connecting, in µs. */
  readonly timeout: Micros
  /** @defaultValue `'GET'` */
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

const validateRequest = is.options<HttpQuestion>(
  {
    timeout: is.time({ min: 0 }),
    method: is.name(),
    headers: is.record(is.string()),
    body: is.string(),
  },
  ['timeout'],
)

/** The HTTP response that {@link httpCall} returns. */
export interface HttpAnswer {
  readonly status: number
  /** Keyed by lower-case header name. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body: string
}

/**
 * Sends an HTTP request to a Node.js program over a new connection: `yield* httpCall(ctx,
 * 'http://n1:8080/x', { timeout: ms(100) })`. Returns `'unsent'` if no connection was made, so the
 * request had no effect, and `'unanswered'` if its outcome is unknown.
 * @throws UsageError if `url` is not an `http://` URL.
 */
export function* httpCall<Message extends AnyMessage>(
  ctx: ProgramContext<Message>,
  url: string,
  request: HttpQuestion,
): Wait<HttpAnswer | 'unsent' | 'unanswered'> {
  const [, node, port = '80', path = '/'] =
    /^http:\/\/([^:/]+|\[[:\w]+\])(?::(\d+))?(\/\S*)?$/.exec(url) ?? []
  if (node === undefined)
    throw new UsageError(
      `Expected httpCall(ctx, url, …) with a URL such as 'http://n1:8080/keys/x', got '${url}'.`,
    )
  const { timeout, method = 'GET', headers, body = '' } = validateRequest(request, 'httpCall()')
  const deadline = ctx.steadyNow + timeout
  const connection = yield* dial(ctx, `${node}:${port}`, timeout)
  if (connection === null) return 'unsent'
  const fields = Object.entries({
    host: `${node}:${port}`,
    'content-length': Buffer.byteLength(body),
    ...headers,
  })
  connection.write(
    [`${method} ${path} HTTP/1.1`, ...fields.map((field) => field.join(': ')), '', body].join(
      '\r\n',
    ),
  )
  const response = yield* readResponse(connection, new HttpParser(method), () =>
    Math.max(0, deadline - ctx.steadyNow),
  )
  connection.close()
  return response
}

function* readResponse(
  connection: Line,
  parser: HttpParser,
  timeLeft: () => Micros,
): Wait<HttpAnswer | 'unanswered'> {
  const chunks: Buffer[] = []
  let head!: MessageHead
  for (;;) {
    const bytes = yield* connection.read(timeLeft())
    if (bytes !== null || !connection.isOpen) parser.feed(bytes && toLatin1(bytes))
    for (let event = parser.next(); event !== null; event = parser.next())
      if (event.kind === 'head') head = event
      else if (event.kind === 'body') chunks.push(event.bytes)
      else if (event.kind === 'end' && head.status! >= 200)
        return {
          status: head.status!,
          headers: toHeaders(head.fields.raw),
          body: Buffer.concat(chunks).toString(),
        }
    if (bytes === null) return 'unanswered'
  }
}
