import { Random } from '../kernel/random.ts'
import type { Network } from '../network/network.ts'
import { checkConnect } from '../node/argument-checks.ts'
import { connectionName, isConnection, peerOf } from '../node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import { sizeOf } from '../node/sizes.ts'
import { ConnectionEnd, type Load, type Segment } from './connection-end.ts'
import { type EventList, entryKinds } from './event-list.ts'
import type { MessageType } from './message-types.ts'
import type { PinnedNetwork } from './pinned-network.ts'
import { PinnedStream } from './pinned-stream.ts'
import type { RunRecord } from './run-record.ts'
import type { Traffic } from './traffic.ts'
import { type Streamed, Transport } from './transport.ts'

/** A message that has not left its sender. */
interface Leaving {
  /** The index of the node that it is for. */
  readonly to: number
  /** Where it goes from; `null` when the connection is over. */
  readonly end: ConnectionEnd | null
  readonly segment: Segment
}

/** The connections of a run, by their names, and the messages that are about to go over them. */
export class Connections {
  readonly transport: Transport
  private readonly made = new Map<string, number>()
  /** What is about to leave its sender, by the address that it was given for that. */
  private readonly leaving = new Map<number, Leaving>()
  private lastAddress: number
  private hosts: readonly Host[] = []
  private readonly list: EventList
  private readonly record: RunRecord
  private readonly nodes: readonly NodeId[]
  private readonly pinned: PinnedNetwork | null
  private seed: string

  constructor(
    list: EventList,
    record: RunRecord,
    network: Network,
    nodes: readonly NodeId[],
    pinned: PinnedNetwork | null,
    seed: string,
  ) {
    this.list = list
    this.record = record
    this.nodes = nodes
    this.lastAddress = nodes.length
    this.transport = new Transport(list, record, network, nodes.length, pinned?.latency ?? null)
    this.pinned = pinned
    this.seed = seed
  }

  /** Says who talks, and what holds up what they send, if anything does. */
  begin(hosts: readonly Host[], traffic: Traffic | null): void {
    this.hosts = hosts
    this.transport.traffic = traffic
  }

  /** Makes a connection, of whose end each side is told so; the how many-th it is from that node to that other. */
  connect(from: Host, to: number, ending: AnyMessage, farEnding: AnyMessage): number {
    const peer = this.hosts[to]!
    checkConnect(from.id, peer.id)
    const pair = `${from.id}~${peer.id}`
    const number = (this.made.get(pair) ?? 0) + 1
    this.made.set(pair, number)
    const connection = connectionName(from.id, peer.id, number)
    const order = ++this.lastAddress
    const endAt = (host: Host, told: AnyMessage) =>
      new ConnectionEnd(connection, host, order, told, this.randomOf(connection, host))
    const near = endAt(from, ending)
    const far = endAt(peer, farEnding)
    near.peer = far
    far.peer = near
    near.life = from.incarnation
    const pins = this.pinned?.pins.filter(({ over }) => over === connection)
    if (pins?.length)
      for (const end of [near, far]) end.pinned = new PinnedStream(pins, end.host.id, this.pinned!.latency)
    this.transport.open(near, far)
    return number
  }

  /** The address by which a message goes over a connection, once. @throws UsageError when the node has no such connection. */
  address(from: Host, to: unknown): number | null {
    if (!isConnection(to)) return null
    const address = ++this.lastAddress
    const known = this.endOf(from, to)
    const end = known?.lives && !known.isClosed ? known : null
    const segment: Segment = { brings: 'message', load: null, left: 0, hasArrived: false }
    end?.segments.push(segment)
    const peer = known?.peer.host.index ?? this.nodes.indexOf(peerOf(to, from.id))
    this.leaving.set(address, { to: peer, end, segment })
    return address
  }

  /** Whether an address is one for a message over a connection. */
  isAddress(to: number): boolean {
    return to >= this.nodes.length
  }

  /** The index of the node that a message is for. */
  recipient(address: number): number {
    return this.leaving.get(address)!.to
  }

  /** A message leaves its sender. */
  leave(from: number, address: number, type: MessageType, message: AnyMessage, call: number): void {
    const { to, end, segment } = this.take(address)
    if (!end?.lives) {
      this.record.lost(type, 'cut in flight', from, to, message)
      return
    }
    segment.load = { type, message, call, cause: this.record.current }
    if (this.transport.traffic !== null) segment.left = sizeOf(end.host.spec, message)
    this.transport.transmit(end)
  }

  /** Whether a connection between two nodes lasts. */
  join(from: number, to: number): boolean {
    return this.latestBetween(from, to) !== undefined
  }

  /** Has a message arrive over the latest connection of two nodes that its sender has not sent, or not again. */
  slipIn(from: number, to: number, load: Load): void {
    this.transport.tell(this.latestBetween(from, to)!, load)
  }

  /** Forgets about a message that has not left; the index of the node that it was for. */
  discard(address: number): number {
    return this.take(address).to
  }

  /** What was sent before still arrives, and then the other end is told. */
  close(from: Host, connection: Connection): void {
    peerOf(connection, from.id)
    const end = this.endOf(from, connection)
    if (!end?.lives || end.isClosed) return
    end.isClosed = true
    end.closing = this.record.current
    this.transport.bring(end, 'close')
  }

  /** The type of each message that has left its sender and has neither been delivered nor lost. */
  types(): MessageType[] {
    const { list, transport } = this
    const types: MessageType[] = []
    for (const ends of transport.all.values())
      for (const { segments } of ends)
        for (const { load, hasArrived } of segments) if (load !== null && !hasArrived) types.push(load.type)
    for (const entry of this.made.size > 0 ? list.taken() : [])
      if (list.kind(entry) === entryKinds.streamed) types.push((list.payload(entry) as Streamed).load.type)
    return types
  }

  /** The types of those that are on their way from a node. */
  sentBy({ index }: Host): MessageType[] {
    const types: MessageType[] = []
    for (const ends of this.transport.all.values())
      for (const { host, segments, underWay } of ends)
        if (host.index === index)
          for (const { load, hasArrived } of segments.slice(0, underWay))
            if (load !== null && !hasArrived) types.push(load.type)
    return types
  }

  /** Has all connections draw from another seed from now on. */
  drawFrom(seed: string): void {
    this.seed = seed
    for (const ends of this.transport.all.values())
      for (const end of ends) end.random = this.randomOf(end.connection, end.host)
  }

  private randomOf(connection: Connection, host: Host): Random {
    return new Random(`${this.seed}/connection/${connection}/${host.id}`)
  }

  private latestBetween(from: number, to: number): ConnectionEnd | undefined {
    return [...this.transport.all.values()]
      .flat()
      .findLast(
        ({ host, peer, lives, isHeard }) =>
          host.index === to && peer.host.index === from && lives && isHeard && peer.lives,
      )
  }

  private take(address: number): Leaving {
    const leaving = this.leaving.get(address)!
    this.leaving.delete(address)
    return leaving
  }

  private endOf(host: Host, connection: Connection): ConnectionEnd | undefined {
    return this.transport.all.get(connection)?.find((end) => end.host === host)
  }
}
