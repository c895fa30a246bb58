import { increment } from '../../data/collections.ts'
import { Random } from '../../kernel/random.ts'
import type { Network } from '../../network/network.ts'
import { checkConnect } from '../../node/argument-checks.ts'
import { connectionName, getPeer, isConnection } from '../../node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { readTcpData, withTcpData } from '../../node/packet.ts'
import { getMessageSize } from '../../node/sizes.ts'
import type { CallPart } from '../../trace/calls/call.ts'
import { measureHead } from '../../trace/wire/http.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import { ConnectionEnd, type Segment, type SegmentPayload } from './connection-end.ts'
import type { MessageType } from './message-types.ts'
import type { OutgoingMessage } from './outgoing-message.ts'
import type { PinnedNetwork } from './pinned-network.ts'
import { PinnedStream } from './pinned-stream.ts'
import type { Traffic } from './traffic.ts'
import { type ConnectionDelivery, Transport } from './transport.ts'

/** A message that has not yet left its sender. */
interface PendingSend {
  /** The recipient's node index. */
  readonly to: number
  readonly connection: Connection
  /** The sending end; `null` if the connection has ended. */
  readonly end: ConnectionEnd | null
  readonly segment: Segment
}

/**
 * Manages a run's connections. Each message sent on one gets a single-use address above the node
 * indexes, so that it can share the send path of ordinary messages.
 */
export class Connections {
  readonly transport: Transport
  /** The number of connections opened so far, by `from~to`. */
  private readonly countByPair = new Map<string, number>()
  /** By single-use address. */
  private readonly pendingSends = new Map<number, PendingSend>()
  /** The latest pending send, which is not in the map: most messages leave at once. */
  private latestSend: PendingSend | null = null
  private latestSendAddress = -1
  private lastAddress: number
  private instances: readonly NodeInstance[] = []
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly nodes: readonly NodeId[]
  /** Fixed latencies and arrival times that replace random ones; `null` for a random network. */
  private readonly pinned: PinnedNetwork | null
  private seed: string

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    network: Network,
    nodes: readonly NodeId[],
    pinned: PinnedNetwork | null,
    seed: string,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.nodes = nodes
    this.lastAddress = nodes.length
    this.transport = new Transport(eventList, recorder, network, nodes.length, pinned)
    this.pinned = pinned
    this.seed = seed
  }

  /** Supplies the dependencies that are created after this object. */
  attach(instances: readonly NodeInstance[], traffic: Traffic | null): void {
    this.instances = instances
    this.transport.traffic = traffic
  }

  /** Whether a message of a connection is passing through limited bandwidth. */
  isTransferring(connection: Connection): boolean {
    return this.transport.traffic?.isTransferring(connection) ?? false
  }

  /**
   * Opens a connection. The notices are the messages that each end receives when it disconnects.
   * Returns its sequence number between the two nodes.
   */
  connect(
    from: NodeInstance,
    to: number,
    localNotice: AnyMessage,
    remoteNotice: AnyMessage,
  ): number {
    const peer = this.instances[to]!
    checkConnect(from.id, peer.id)
    const pair = `${from.id}~${peer.id}`
    const number = increment(this.countByPair, pair)
    const connection = connectionName(from.id, peer.id, number)
    const sequence = ++this.lastAddress
    const createEnd = (instance: NodeInstance, notice: AnyMessage) =>
      new ConnectionEnd(
        connection,
        instance,
        sequence,
        notice,
        this.createStream(connection, instance),
      )
    const local = createEnd(from, localNotice)
    const remote = createEnd(peer, remoteNotice)
    local.peer = remote
    remote.peer = local
    local.incarnation = from.incarnation
    const pins = this.pinned?.pins.filter(({ over }) => over === connection)
    if (pins?.length)
      for (const end of [local, remote])
        end.pinned = new PinnedStream(pins, end.instance.id, this.pinned!.latency)
    this.transport.open(local, remote)
    return number
  }

  /**
   * Reserves a message's position on a connection and returns its address; `null` if `to` is not a
   * connection.
   * @throws UsageError if the node is not an endpoint.
   */
  allocateAddress(from: NodeInstance, to: unknown): number | null {
    if (!isConnection(to)) return null
    const address = ++this.lastAddress
    const existing = this.findEnd(from, to)
    const end = existing?.isAlive && !existing.isClosed ? existing : null
    const segment: Segment = { kind: 'message', payload: null, bytesLeft: 0, hasArrived: false }
    end?.segments.push(segment)
    const peer = existing?.peer.instance.index ?? this.nodes.indexOf(getPeer(to, from.id))
    if (this.latestSend !== null) this.pendingSends.set(this.latestSendAddress, this.latestSend)
    this.latestSend = { to: peer, connection: to, end, segment }
    this.latestSendAddress = address
    return address
  }

  /** Whether `to` is a connection address rather than a node index. */
  isAddress(to: number): boolean {
    return to >= this.nodes.length
  }

  getRecipient(address: number): number {
    return this.getPending(address).to
  }

  getName(address: number): Connection {
    return this.getPending(address).connection
  }

  /** Called when a message leaves its sender. */
  send(from: number, address: number, type: MessageType, message: AnyMessage, call: number): void {
    const { to, end, segment } = this.takePending(address)
    const request = this.transport.delays?.heldBodies.splice(0)[0]
    if (!end?.isAlive) {
      this.recorder.recordLoss(type, 'cut in flight', from, to, message)
      return
    }
    const cause = this.recorder.currentEntry
    segment.payload = { type, message, call, cause, queuedAt: this.eventList.now }
    if (this.transport.traffic !== null)
      segment.bytesLeft = getMessageSize(end.instance.spec, message)
    if (request && end.pinned === null) this.separateBody(end, segment, request)
    this.transport.transmit(end)
  }

  /** Ends a segment after the head of a request. The body may also be in later packets. */
  private separateBody({ segments }: ConnectionEnd, segment: Segment, request: CallPart): void {
    const payload = segment.payload!
    const bytes = readTcpData(payload.message)
    const start = request.packetOffset + measureHead(request.bytes)
    segment.gap = request.bodyHeldFor!
    if (start === bytes.length) return
    const head = withTcpData(payload.message, bytes.slice(0, start))
    const body = withTcpData(payload.message, bytes.slice(start))
    this.recorder.hits?.onSplit(payload.message, [head, body], request.hitBy!)
    payload.type.sent++
    segment.payload = { ...payload, message: head }
    const rest = { ...segment, payload: { ...payload, message: body }, bytesLeft: 0, gap: 0 }
    segments.splice(segments.indexOf(segment) + 1, 0, rest)
  }

  /**
   * Whether a message waits for bandwidth or a handshake. One that waits for a retransmission does
   * not count: as without a connection, it is then the network that has failed it.
   */
  isQueued({ from, to, type, departsAt }: OutgoingMessage): boolean {
    return [...this.transport.endsByConnection.values()]
      .flat()
      .filter(({ instance, peer }) => instance.index === from && peer.instance.index === to)
      .filter(({ isAlive, unackedSince }) => isAlive && unackedSince === null)
      .flatMap(({ segments, inFlightCount }) => segments.slice(inFlightCount))
      .some(({ payload }) => payload?.queuedAt === departsAt && payload.type.name === type)
  }

  /** Whether the two nodes have a live connection. */
  areConnected(from: number, to: number): boolean {
    return this.findLatestEnd(from, to) !== undefined
  }

  /** Delivers a forged or replayed message on the latest connection between two nodes. */
  injectMessage(from: number, to: number, payload: SegmentPayload): void {
    this.transport.deliver(this.findLatestEnd(from, to)!, payload)
  }

  /** Drops a message that never left its sender. Returns its recipient's index. */
  discard(address: number): number {
    return this.takePending(address).to
  }

  /** Closes gracefully: earlier messages are delivered, and then the peer is notified. */
  close(from: NodeInstance, connection: Connection): void {
    // Throws if the node is not an endpoint.
    getPeer(connection, from.id)
    const end = this.findEnd(from, connection)
    if (!end?.isAlive) this.transport.closeDisconnected(from, connection)
    if (!end?.isAlive || end.isClosed) return
    end.isClosed = true
    end.closeEntry = this.recorder.currentEntry
    this.transport.sendControl(end, 'close')
  }

  /** The type of each message that has left its sender and has neither been delivered nor lost. */
  listInFlightTypes(): MessageType[] {
    const { eventList, transport } = this
    const types: MessageType[] = []
    for (const ends of transport.endsByConnection.values())
      for (const { segments } of ends)
        for (const { payload, hasArrived } of segments)
          if (payload !== null && !hasArrived) types.push(payload.type)
    for (const entry of this.countByPair.size > 0 ? eventList.listLive() : [])
      if (eventList.getKind(entry) === entryKinds.connectionDelivery)
        types.push((eventList.getPayload(entry) as ConnectionDelivery).payload.type)
    return types
  }

  /** Lists the types of a node's in-flight outgoing messages. */
  listTypesSentBy({ index }: NodeInstance): MessageType[] {
    const types: MessageType[] = []
    for (const ends of this.transport.endsByConnection.values())
      for (const { instance, segments, inFlightCount } of ends)
        if (instance.index === index)
          for (const { payload, hasArrived } of segments.slice(0, inFlightCount))
            if (payload !== null && !hasArrived) types.push(payload.type)
    return types
  }

  /** Switches all connections to the random streams of another seed. */
  reseed(seed: string): void {
    this.seed = seed
    for (const ends of this.transport.endsByConnection.values())
      for (const end of ends) end.random = this.createStream(end.connection, end.instance)
  }

  private createStream(connection: Connection, instance: NodeInstance): Random {
    return new Random(`${this.seed}/connection/${connection}/${instance.id}`)
  }

  private findLatestEnd(from: number, to: number): ConnectionEnd | undefined {
    return [...this.transport.endsByConnection.values()]
      .flat()
      .findLast(
        ({ instance, peer, isAlive, isReceiving }) =>
          instance.index === to &&
          peer.instance.index === from &&
          isAlive &&
          isReceiving &&
          peer.isAlive,
      )
  }

  private getPending(address: number): PendingSend {
    return address === this.latestSendAddress ? this.latestSend! : this.pendingSends.get(address)!
  }

  private takePending(address: number): PendingSend {
    const pending = this.getPending(address)
    if (address === this.latestSendAddress) this.latestSend = null
    else this.pendingSends.delete(address)
    return pending
  }

  private findEnd(instance: NodeInstance, connection: Connection): ConnectionEnd | undefined {
    return this.transport.endsByConnection.get(connection)?.find((end) => end.instance === instance)
  }
}
