// Divides a run's traffic into named calls, as it is sent. The tracker only observes: it schedules
// no events, and adds nothing to the hash. Runs that need no names have none.

import { appendTo, getOrCreate, increment } from '../../data/collections.ts'
import type { CallFault, CallPhase } from '../../faults/fault-types.ts'
import { parseConnection } from '../../node/connection.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import { getContents, isMethodCall, thrownType } from '../../node/envelope.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { readPacket, type TcpData } from '../../node/packet.ts'
import type { WriteExtent } from '../../storage/torn-write.ts'
import {
  type Call,
  type CallOutcome,
  type CallPart,
  type CallRecording,
  isLocal,
} from '../../trace/calls/call.ts'
import type { Side } from '../../trace/calls/frame.ts'
import {
  type DiskChange,
  nameDiskChange,
  nameFileOperation,
  nameMessage,
} from '../../trace/calls/names.ts'
import { type ByteRange, StreamReader } from '../../trace/calls/stream-reader.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import type { EventList } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import { addCauses } from './call-causes.ts'

export interface CallListener {
  /** Never set where a seed draws its faults, because further calls would shift the draws. */
  readonly receivesLocalCalls?: true
  /** Called when a request or reply is sent, before the network decides its delivery. */
  onCall(call: Call, phase: CallPhase): void
}

type Route = Pick<Call, 'from' | 'to' | 'connection'>

type Description = Pick<Call, 'name' | 'protocol' | 'expectsReply'> &
  Partial<
    Pick<
      Call,
      'variant' | 'isHandshake' | 'subject' | 'isBlocking' | 'extent' | 'streamRequest' | 'hasBody'
    >
  >

interface Socket {
  readonly reader: StreamReader
  readonly handshake: Call
  /** By their ids in HTTP/2. Any other protocol has only the stream 0. */
  readonly streams: Map<number, Stream>
}

interface Stream {
  firstCall?: Call
  /** The requests that have no reply yet, oldest first. */
  readonly awaited: Call[]
  readonly latestParts: Partial<Record<Side, CallPart>>
}

const noBytes: ByteRange = { bytes: '', offset: 0, packetOffset: 0 }

const fileWrites =
  /^(?:write|append|copy|cp|rename|unlink|rm|mkdir|link|symlink|f?truncate|f(?:data)?sync)/

export class CallTracker {
  readonly listeners: CallListener[] = []
  /** `null` unless the run lists its calls. */
  readonly calls: Call[] | null
  private readonly listsCauses: boolean
  private partCount = 0
  private readonly counts = new Map<string, number>()
  /** The requests of handlers and async nodes that have no reply yet, by caller, callee and id. */
  private readonly awaited = new Map<string, Call>()
  private readonly sockets = new Map<string, Socket>()
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly instances: readonly NodeInstance[]

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    instances: readonly NodeInstance[],
    listsCalls: CallRecording,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.instances = instances
    this.listsCauses = listsCalls === 'with-causes'
    this.calls = listsCalls ? [] : null
    for (const instance of instances) instance.disk.observer = this
  }

  /** @param id A request's id, its negation for the reply, or 0. */
  onSend(from: number, to: number, message: AnyMessage, id: number, connection: string): void {
    if (from === to) return
    const route = { from: this.instances[from]!.id, to: this.instances[to]!.id, connection }
    this.recorder.hits?.onSend(message, from, to, connection)
    if (connection !== '' && this.readSocket(route, message)) return
    const part = this.createSentPart(message)
    if (id >= 0) {
      const name = nameMessage(message)
      const variant = isMethodCall(message) ? message.variant : ''
      const call = this.addCall(
        route,
        { name, variant, protocol: 'message', expectsReply: id > 0 },
        part,
      )
      if (id > 0) this.awaited.set(`${from} ${to} ${id}`, call)
      return
    }
    const key = `${to} ${from} ${-id}`
    const call = this.awaited.get(key)
    this.awaited.delete(key)
    if (call !== undefined) this.addReply(call, part, findOutcome(call, message))
  }

  /** Called when a node is notified that its connection was closed or reset. */
  onConnectionEnd(connection: string, node: NodeId): void {
    const handshake = this.sockets.get(connection)?.handshake
    if (handshake?.from === node) handshake.outcome ??= 'error'
  }

  onDiskOperation(disk: object, operation: string, file: string): void {
    if (!fileWrites.test(operation)) return
    this.addOwnCall(
      this.instances.find((instance) => instance.disk === disk)!,
      { name: nameFileOperation(operation, file), protocol: 'file', expectsReply: false },
      operation,
    )
  }

  /** Called right before a program changes a file. Returns the fault that stops it there, if any. */
  onDiskChange(
    instance: NodeInstance,
    change: DiskChange,
    path: string,
    extent?: WriteExtent,
  ): CallFault | null {
    const name = nameDiskChange(change, path)
    // The write that refills a file differs from one that appends to it.
    const variant = extent?.fileSize === 0 ? 'empty' : ''
    const description = { name, variant, protocol: 'disk', expectsReply: false } as const
    const { request } = this.addOwnCall(
      instance,
      { ...description, ...(extent && { extent }) },
      name,
    )
    return request.hitBy as CallFault | null
  }

  private addOwnCall(
    { id, busyUntil }: NodeInstance,
    description: Description,
    type: string,
  ): Call {
    // Blocking calls put a program ahead of the time of its event.
    const at = Math.max(this.eventList.now, busyUntil)
    const request = { ...this.createPart({ type }), at }
    return this.addCall({ from: id, to: id, connection: '' }, description, request)
  }

  onLocalRequest(node: NodeId, description: Description): Call {
    const request = this.createPart({ type: description.name })
    return this.addCall({ from: node, to: node, connection: '' }, description, request)
  }

  onLocalReply(call: Call, outcome: CallOutcome): void {
    this.addReply(call, this.createPart({ type: outcome }), outcome)
  }

  /** Returns the calls in the order of their requests; `null` unless the run lists them. */
  listCalls(): readonly Call[] | null {
    const { journal, hits } = this.recorder
    if (this.calls === null || journal === null) return this.calls
    const deliveries = new Map<unknown, TraceEvent[]>()
    const arrivals = new Map<unknown, number>()
    const losses = new Map<unknown, number>(hits?.discardedPieces)
    for (const event of journal)
      if (event.kind === 'deliver') {
        appendTo(deliveries, event.cause, event)
        arrivals.set(event.detail, event.index)
      } else if (event.kind === 'lost') losses.set(Object(event.detail).message, event.index)
    for (const [part, piece] of hits?.pieces ?? [])
      if (losses.has(piece)) part.restLostIn = losses.get(piece)!
    for (const [part, { packet }] of hits?.lastPackets ?? [])
      part.completedIn = part.isUnfinished ? null : (arrivals.get(packet) ?? null)
    hits?.markAbandoned(journal.at(-1)?.at ?? 0)
    const findDelivery = (part: CallPart, to: NodeId) => {
      const message = hits?.pieces.get(part) ?? part.message
      return deliveries
        .get(part.sentIn)
        ?.find(({ node, detail }) => node === to && detail === message)
    }
    for (const { from, to, request, reply } of this.calls.filter((call) => !isLocal(call))) {
      request.deliveredIn = findDelivery(request, to)?.index ?? null
      if (reply !== null) reply.deliveredIn = findDelivery(reply, from)?.index ?? null
    }
    if (this.listsCauses) addCauses(this.calls, journal)
    return this.calls
  }

  /** Returns false if the connection is not that of a socket. */
  private readSocket(route: Route, message: AnyMessage): boolean {
    const packet = readPacket(message)
    const socket = this.sockets.get(route.connection)
    if (socket === undefined) {
      if (packet?.type !== 'SYN') return false
      const handshake = this.addCall(
        route,
        { name: 'connect', protocol: 'tcp', expectsReply: true, isHandshake: true },
        this.createSentPart(message),
      )
      const reader = new StreamReader()
      this.sockets.set(route.connection, { reader, handshake, streams: new Map() })
    } else if (packet?.type === 'ACCEPT')
      this.addReply(socket.handshake, this.createSentPart(message), 'ok')
    else if (packet?.type === 'DATA') this.readData(socket, route, message, packet)
    return true
  }

  private readData(socket: Socket, route: Route, message: AnyMessage, data: TcpData): void {
    const { reader, streams } = socket
    const side = parseConnection(route.connection).initiator === route.from ? 'client' : 'server'
    for (const { frame, protocol, ...range } of reader.read(data, side)) {
      if (frame.role === 'control') continue
      const stream = getOrCreate(streams, frame.stream ?? 0, createStream)
      const { awaited, latestParts, firstCall } = stream
      if (frame.hasFailed && firstCall) firstCall.outcome = 'error'
      if (frame.role === 'continuation') {
        const latest = latestParts[side]
        if (latest === undefined) continue
        latest.bytes += range.bytes
        latest.isUnfinished = range.isUnfinished === true
        if (protocol === 'http2' && message !== latest.message) {
          latest.laterPackets ??= []
          latest.laterPackets.push(message)
        }
        this.recorder.hits?.addPart(latest, message, range)
        continue
      }
      const part = this.createSentPart(message, range)
      latestParts[side] = part
      if (frame.role === 'reply') {
        if (awaited.length > 0) this.addReply(awaited.shift()!, part, frame.outcome)
        continue
      }
      // The option `messageType` of an inline test replaces the type of a packet.
      const name = message.type === 'DATA' ? frame.name : message.type
      const expectsReply = frame.role === 'request'
      const opener = protocol === 'http2' &&
        !expectsReply &&
        firstCall && { streamRequest: firstCall.request }
      const call = this.addCall(route, { ...frame, ...opener, name, protocol, expectsReply }, part)
      stream.firstCall ??= call
      if (expectsReply) awaited.push(call)
    }
  }

  private createPart(message: AnyMessage, range = noBytes): CallPart {
    const { currentEntry } = this.recorder
    const sentIn = currentEntry < 0 ? null : currentEntry
    const sequence = this.partCount++
    return {
      at: this.eventList.now,
      sequence,
      message,
      ...range,
      sentIn,
      deliveredIn: null,
      hitBy: null,
    }
  }

  private createSentPart(message: AnyMessage, range = noBytes): CallPart {
    const part = this.createPart(message, range)
    this.recorder.hits?.addPart(part, message, range)
    return part
  }

  private addCall(route: Route, description: Description, request: CallPart): Call {
    const { from, to, connection } = route
    const { name, protocol, expectsReply, subject, variant = '', isHandshake = false } = description
    const nth = increment(this.counts, `${from} ${to} ${name}`)
    const call: Call = {
      from,
      to,
      name,
      nth,
      variant,
      ...(subject && { subject }),
      ...(description.extent && { extent: description.extent }),
      ...(description.streamRequest && { streamRequest: description.streamRequest }),
      ...(description.isBlocking && { isBlocking: true }),
      ...(description.hasBody && { hasBody: true }),
      protocol,
      connection,
      expectsReply,
      isHandshake,
      request,
      reply: null,
      outcome: null,
    }
    this.calls?.push(call)
    this.notify(call, 'request')
    return call
  }

  private addReply(call: Call, reply: CallPart, outcome: CallOutcome): void {
    call.reply = reply
    call.outcome = outcome
    this.notify(call, 'reply')
  }

  private notify(call: Call, phase: CallPhase): void {
    for (const listener of this.listeners)
      if (listener.receivesLocalCalls || !isLocal(call)) listener.onCall(call, phase)
  }
}

function createStream(): Stream {
  return { awaited: [], latestParts: {} }
}

function findOutcome({ request }: Call, reply: AnyMessage): CallOutcome {
  const result = getContents(reply)
  if (!isMethodCall(request.message)) return result === null ? 'empty' : 'ok'
  if (reply.type === thrownType) return 'error'
  const isEmpty = Array.isArray(result) ? result.length === 0 : result == null
  return isEmpty ? 'empty' : 'ok'
}
