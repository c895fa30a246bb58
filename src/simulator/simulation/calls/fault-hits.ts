// Records which fault lost, delayed or cut each request and reply, at the moment at which the engine
// does so. It only observes, and exists only in recorded runs that list their calls.

import { getOrCreate } from '../../data/collections.ts'
import type { Fault } from '../../faults/fault.ts'
import { faultTraits } from '../../faults/traits.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Network } from '../../network/network.ts'
import type { AnyMessage, Connection } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { readTcpData } from '../../node/packet.ts'
import type { CallPart } from '../../trace/calls/call.ts'
import type { ByteRange } from '../../trace/calls/stream-reader.ts'
import type { ConnectionEnd } from '../transport/connection-end.ts'

/** One message to one recipient, with the requests or replies of which it carries any bytes. */
interface Transit {
  readonly from: number
  readonly to: number
  readonly connection: Connection
  parts: CallPart[]
  hitBy: Fault | null
}

/** Whether the process that had an end of a connection has stopped since. */
function isDown({ instance, incarnation }: ConnectionEnd): boolean {
  return incarnation >= 0 && incarnation < instance.incarnation
}

export class FaultHits {
  /** By message and recipient. An object that is sent again replaces its earlier entry. */
  private readonly transits = new Map<unknown, Map<number, Transit>>()
  private latest: Transit | null = null
  private readonly faultsById = new Map<number, Fault>()
  /** The latest fault that ended each connection, and the latest that silenced it. */
  private readonly endings = new Map<Connection, Fault>()
  private readonly silences = new Map<Connection, Fault>()
  /** The latest fault that stopped each node, with the incarnation that it ended. */
  private readonly stops = new Map<string, { fault: Fault; incarnation: number }>()
  /** The ends whose peers were already gone when a fault stopped their own node. */
  private readonly survivors = new Set<ConnectionEnd>()
  private readonly pauses = new Map<string, Fault>()
  /** The cause of each end's latest retransmission. */
  private readonly retransmissions = new Map<ConnectionEnd, Fault | undefined>()
  /** For the parts that arrive in a piece of their packet, that piece. */
  readonly pieces = new Map<CallPart, AnyMessage>()
  /** For each part on a socket, the packet or piece with its last byte, and where it ends in that. */
  readonly lastPackets = new Map<CallPart, { packet: AnyMessage; end: number }>()
  /** For each piece that a fault discards, the journal index of the event in which it does so. */
  readonly discardedPieces = new Map<AnyMessage, number>()
  private readonly network: Network
  private readonly instances: readonly NodeInstance[]
  private readonly ends: ReadonlyMap<Connection, readonly ConnectionEnd[]>

  constructor(network: Network, instances: readonly NodeInstance[], ends: FaultHits['ends']) {
    this.network = network
    this.instances = instances
    this.ends = ends
  }

  onSend(message: AnyMessage, from: number, to: number, connection: Connection): void {
    const slowdown = this.network.findDegradation(from, to, ['latency', 'bandwidth'])
    const hitBy = this.findFaultAhead(from, to, connection) ?? this.faultsById.get(slowdown) ?? null
    this.latest = { from, to, connection, parts: [], hitBy }
    getOrCreate(this.transits, message, () => new Map()).set(to, this.latest)
  }

  /** Notes that the message that is being sent carries this request or reply. */
  addPart(part: CallPart, packet: AnyMessage, { bytes, packetOffset }: ByteRange): void {
    if (bytes !== '') this.lastPackets.set(part, { packet, end: packetOffset + bytes.length })
    this.latest!.parts.push(part)
    part.hitBy ??= this.latest!.hitBy
  }

  /** Returns the latest fault that has hit a packet, also if that carries no request or reply. */
  findHit(packet: unknown): Fault | null {
    const [transit] = this.transits.get(packet)?.values() ?? []
    return transit?.hitBy ?? null
  }

  /** Marks the parts that are not in flight, and that no sender is left to transmit. */
  markAbandoned(now: Micros): void {
    // The error that fails a run also stops its node, but has lost nothing.
    const isStopped = ({ isAlive, instance, incarnation }: ConnectionEnd) =>
      !isAlive && incarnation <= (this.stops.get(instance.id)?.incarnation ?? -1)
    for (const end of [...this.ends.values()].flat().filter(isStopped)) {
      const { segments, inFlightCount, latestArrival, pinned, peer } = end
      // A segment that was answered with a reset is still counted as in flight.
      const isLinkEmpty = pinned === null && latestArrival < now
      const parts = segments
        .slice(isLinkEmpty ? 0 : inFlightCount)
        .flatMap(({ payload, hasArrived }) => (hasArrived ? [] : (payload ?? [])))
        .flatMap(({ message }) => this.transits.get(message)?.get(peer.instance.index)?.parts ?? [])
      for (const part of parts) part.abandonedBy = this.survivors.has(end) ? 'recipient' : 'sender'
    }
  }

  /** Called before any fault is applied. */
  onFault(id: number, fault: Fault): void {
    this.faultsById.set(id, fault)
    if (fault.type === 'pause') this.pauses.set(fault.node, fault)
    else if ('node' in fault && (faultTraits[fault.type].stopsNode || fault.type === 'upgrade')) {
      const { incarnation, up } = this.instances.find(({ id }) => id === fault.node)!
      if (up) this.stops.set(fault.node, { fault, incarnation })
      for (const end of [...this.ends.values()].flat())
        if (end.instance.id === fault.node && end.isAlive && isDown(end.peer))
          this.survivors.add(end)
      this.endConnections(fault.node, fault)
    } else if (fault.type === 'database') this.endConnections(fault.node, fault)
  }

  onConnectionFault(connection: Connection, fault: Fault): void {
    const isSilence = fault.type === 'disconnect' && fault.how === 'silence'
    if (isSilence) this.silences.set(connection, fault)
    else this.endings.set(connection, fault)
  }

  /** Called when a fault acts on one message. Of several faults, the latest is recorded. */
  onHit(message: unknown, to: number, fault: Fault): void {
    const transit = this.transits.get(message)?.get(to)
    if (transit === undefined) return
    transit.hitBy = fault
    for (const part of transit.parts) part.hitBy = fault
  }

  /** Called when the state of its connection, link or recipient loses or holds a message. */
  onBlocked(message: unknown, to: number): void {
    const transit = this.transits.get(message)?.get(to)
    const fault = transit && this.findObstacle(transit)
    if (fault) this.onHit(message, to, fault)
  }

  /** Called when an end has to send again what has not arrived. */
  onRetransmission(end: ConnectionEnd): void {
    const { segments, instance, peer, connection } = end
    const to = peer.instance.index
    this.retransmissions.set(end, this.findObstacle({ from: instance.index, to, connection }))
    for (const { payload, hasArrived } of segments)
      if (payload !== null && !hasArrived) this.onBlocked(payload.message, to)
  }

  /** Called when a message has to wait for its paused recipient. */
  onPaused(message: unknown, { id, index }: NodeInstance): void {
    this.onHit(message, index, this.pauses.get(id)!)
  }

  /** Called when a fault lets only the first piece of a packet arrive. */
  onSplit(
    message: AnyMessage,
    [prefix, rest]: readonly [AnyMessage, AnyMessage],
    fault: Fault,
  ): void {
    const { length } = readTcpData(prefix)
    const isWhole = (part: CallPart) => this.lastPackets.get(part)?.packet === prefix
    for (const transit of this.transits.get(message)?.values() ?? []) {
      for (const part of transit.parts) {
        const last = this.lastPackets.get(part)!
        if (last.packet === message)
          Object.assign(
            last,
            last.end <= length ? { packet: prefix } : { packet: rest, end: last.end - length },
          )
        if (part.message !== message) continue
        part.isSplit = !isWhole(part) && part.packetOffset < length
        // A request with a late body is delivered with its head, as if it had been written in two parts.
        const isDelivered = isWhole(part) || (part.isSplit && part.bodyHeldFor !== undefined)
        this.pieces.set(part, isDelivered ? prefix : rest)
      }
      transit.parts = transit.parts.filter((part) => !isWhole(part))
      this.transits.set(rest, new Map([[transit.to, transit]]))
      this.onHit(message, transit.to, fault)
    }
  }

  private endConnections(node: string, fault: Fault): void {
    for (const [connection, ends] of this.ends)
      if (ends.some(({ instance }) => instance.id === node)) this.endings.set(connection, fault)
  }

  /** A connection keeps its order, so a message waits behind one that a fault holds. */
  private findFaultAhead(from: number, to: number, connection: Connection): Fault | null {
    const end = this.ends.get(connection)?.find(({ instance }) => instance.index === from)
    if (end?.isWaiting && end.unackedSince !== null) return this.retransmissions.get(end) ?? null
    const ahead = end?.segments.findLast(({ payload }) => payload !== null)
    return this.transits.get(ahead?.payload?.message)?.get(to)?.hitBy ?? null
  }

  private findObstacle({
    from,
    to,
    connection,
  }: Omit<Transit, 'parts' | 'hitBy'>): Fault | undefined {
    const { network, faultsById } = this
    if (this.endings.has(connection)) return this.endings.get(connection)
    if (this.ends.get(connection)?.[0]?.silenceCount) return this.silences.get(connection)
    const { id, up, incarnation } = this.instances[to]!
    const stop = this.stops.get(id)
    // The backlog of a node is lost before its incarnation ends.
    const isStopped = stop?.incarnation === (up ? incarnation : incarnation - 1)
    return (
      faultsById.get(network.findCut(from, to)) ??
      (isStopped ? stop.fault : undefined) ??
      faultsById.get(network.findDegradation(from, to, ['loss', 'corruption'])) ??
      // A connection also needs its acknowledgements.
      (connection === '' ? undefined : faultsById.get(network.findCut(to, from)))
    )
  }
}
