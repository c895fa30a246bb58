import type { Micros } from '../kernel/time.ts'
import { retransmissionTimeout } from '../network/connection-timeouts.ts'
import type { Network } from '../network/network.ts'
import { type Disconnected, endedBy } from '../node/connection.ts'
import type { Connection } from '../node/context.ts'
import { sizeOf } from '../node/sizes.ts'
import type { ConnectionEnd, Load, Segment } from './connection-end.ts'
import { type EventList, entryKinds } from './event-list.ts'
import type { MessageDelays } from './message-delays.ts'
import type { RunRecord } from './run-record.ts'
import type { Traffic } from './traffic.ts'

/** The payload of `segment`: what is due at an end of a connection. */
interface Due {
  readonly what: 'arrival' | 'waited' | 'reset' | 'keep-alive' | 'pinned failure'
  /** The end that sent something, waits, or is told. */
  readonly end: ConnectionEnd
  /** Its losses when this was scheduled. */
  readonly losses: number
}

/** The payload of `streamed`: a message that has come over a connection, for the node at its end. */
export interface Streamed {
  readonly end: ConnectionEnd
  readonly load: Load
}

/**
 * Brings what is sent over connections from end to end, as TCP does (RFC 9293): what is lost is sent again, and who gets no
 * acknowledgement for too long gives up. Acknowledgements are no events of their own, and windows have no end.
 */
export class Transport {
  /** Both ends of each connection that is not over, that of the maker first. */
  readonly all = new Map<Connection, readonly [ConnectionEnd, ConnectionEnd]>()
  /** When the latest segment from a node to another arrives, µs, and their latest connection; by `from · nodes + to`. */
  private readonly arrivals = new Map<number, Micros>()
  private readonly latest = new Map<number, number>()
  /** What holds up what is sent; `null` when nothing does. */
  traffic: Traffic | null = null
  /** `null` until the first `delay` fault. */
  delays: MessageDelays | null = null
  private readonly list: EventList
  private readonly record: RunRecord
  private readonly network: Network
  private readonly width: number
  /** How long all messages take, µs, when nothing is left to chance; else `null`. */
  private readonly latency: Micros | null

  constructor(list: EventList, record: RunRecord, network: Network, nodes: number, latency: Micros | null) {
    this.list = list
    this.record = record
    this.network = network
    this.width = nodes
    this.latency = latency
  }

  /** Begins with a connection. */
  open(near: ConnectionEnd, far: ConnectionEnd): void {
    this.all.set(near.connection, [near, far])
    this.bring(near, 'connect')
    for (const end of [near, far])
      for (const after of end.pinned?.failure?.arrivals ?? []) this.schedule(after, 'pinned failure', end)
    if (near.pinned?.failure && far.pinned?.failure) return
    // Real programs ask for keep-alive by themselves, or never find out.
    if (!near.isSocket) this.schedule(this.network.timeouts.keepAlive, 'keep-alive', near)
  }

  /** Lets happen what is due at an end. */
  process(payload: unknown): void {
    const { what, end, losses } = payload as Due
    if (what === 'keep-alive') this.keepAlive(end)
    else if (what === 'reset') this.fail(end, 'reset')
    else if (what === 'pinned failure') this.end(end, end.pinned!.failure!.fails!)
    else if (what === 'waited') this.goOn(end)
    else if (losses === end.losses) this.arrive(end)
  }

  /** So many bytes are left of the message that went through network cards: none, or its link is cut. */
  passed(end: ConnectionEnd, left: number): void {
    const { sending } = end
    end.sending = null
    if (sending === null || !end.lives) return
    sending.left = left
    this.transmit(end)
  }

  /** A message has arrived at a node that will not hear it any more. */
  lose({ end, load }: Streamed): void {
    const { type, message, cause } = load
    this.record.lost(type, 'cut in flight', end.peer.host.index, end.host.index, message, cause)
  }

  /** Has an end bring something to the other, after all that it has sent. */
  bring(end: ConnectionEnd, brings: Segment['brings']): void {
    end.segments.push({ brings, load: null, left: 0, hasArrived: false })
    this.transmit(end)
  }

  /** Puts on their way all segments that may go. */
  transmit(end: ConnectionEnd): void {
    const { segments } = end
    while (!end.isWaiting && end.underWay < segments.length) {
      const segment = segments[end.underWay]!
      const { brings, load } = segment
      // Behind a message that has not left its sender, or before the other end has answered, nothing goes.
      if (brings === 'message' && load === null) return
      if (end.underWay > 0 && segments[0]!.brings === 'connect' && end.pinned === null) return
      if (load !== null && this.isHeldUp(end, segment, load)) return
      const arrival = this.arrivalOf(end, segment)
      if (arrival === null) this.wait(end)
      else {
        end.underWay++
        if (arrival === Infinity) continue
        this.list.schedule(arrival, entryKinds.segment, -1, { what: 'arrival', end, losses: end.losses })
      }
    }
  }

  /** Whether a message has to go through network cards before it is on its way. */
  private isHeldUp(end: ConnectionEnd, segment: Segment, load: Load): boolean {
    if (segment.left === 0) return false
    if (segment === end.sending) return true
    if (this.isCut(end.host.index, end.peer.host.index)) {
      this.wait(end)
      return true
    }
    if (this.traffic!.carryOver(end, load, segment.left)) end.sending = segment
    else segment.left = 0
    return end.sending !== null
  }

  /** When a segment sent now arrives, µs; `null` when it is lost. */
  private arrivalOf(end: ConnectionEnd, { brings, load }: Segment): Micros | null {
    const from = end.host.index
    const to = end.peer.host.index
    const { now } = this.list
    const draw = end.random.word()
    if (this.isCut(from, to)) return null
    if (end.pinned !== null) return end.pinned.arrival(now, brings === 'probe')
    const behaviour = this.network.behaviour(from, to)
    let arrival = now + (this.latency ?? behaviour.latency(draw))
    if (this.latency === null) {
      // Damage is found by a checksum, and the segment thrown away.
      const fate = behaviour.loses(draw) ? 'loss' : behaviour.corrupts(draw) ? 'corruption' : null
      if (fate !== null) {
        this.record.counters.fault(fate)
        return null
      }
      if (behaviour.bandwidth !== null)
        arrival = this.network
          .link(from, to)
          .arrival(behaviour, now, draw, load === null ? 0 : sizeOf(end.host.spec, load.message))
    }
    if (this.delays !== null && load !== null) arrival = this.delays.postpone(arrival, { ...load, from, to })
    const pair = from * this.width + to
    arrival = Math.max(arrival, this.arrivals.get(pair) ?? 0)
    this.arrivals.set(pair, arrival)
    return arrival
  }

  /** The first segment on its way has come to the other end. */
  private arrive(end: ConnectionEnd): void {
    const { peer, segments } = end
    const segment = segments[0]!
    const isAnswered = peer.host.up || (segment.brings === 'connect' && end.isSocket)
    if (this.isCut(end.host.index, peer.host.index) || !isAnswered) {
      this.retransmit(end)
      return
    }
    if (segment.brings === 'connect' && !segment.hasArrived && peer.host.up) this.begin(peer)
    if (!peer.lives) {
      this.refuse(end)
      return
    }
    if (!segment.hasArrived) this.receive(peer, segment)
    // Its sender has crashed since, and who was told of the end was the last to know the connection.
    if (end.isOver) return
    segment.hasArrived = true
    if (this.isCut(peer.host.index, end.host.index)) this.retransmit(end)
    else this.acknowledge(end)
  }

  private begin(end: ConnectionEnd): void {
    const { peer, host } = end
    end.life = host.incarnation
    // An older one may begin later, as its first segment was lost.
    const pair = peer.host.index * this.width + host.index
    this.latest.set(pair, Math.max(end.order, this.latest.get(pair) ?? 0))
  }

  private receive(end: ConnectionEnd, { brings, load }: Segment): void {
    if (brings === 'close') this.end(end, 'closed')
    else if (load === null) return
    else if (this.isOutdated(end)) this.lose({ end, load })
    else this.tell(end, load)
  }

  /** Whether the sender has let go of the connection and has made another since. */
  private isOutdated({ peer, host, order }: ConnectionEnd): boolean {
    return (
      !peer.isHeard && !peer.isSocket && this.latest.get(peer.host.index * this.width + host.index)! > order
    )
  }

  private acknowledge(end: ConnectionEnd): void {
    const { brings } = end.segments.shift()!
    end.underWay--
    end.patience = retransmissionTimeout
    end.unanswered = end.isWaiting ? this.list.now : null
    if (brings === 'close') this.forget(end)
    else if (brings === 'connect' && end.pinned === null) {
      // Its first message leaves when the answer to this is back.
      end.isWaiting = true
      const { random, host, peer } = end
      const behaviour = this.network.behaviour(peer.host.index, host.index)
      this.schedule(this.latency ?? behaviour.latency(random.word()), 'waited', end)
    }
  }

  /** What was on its way is lost: it goes again, if somebody is left to send it. */
  private retransmit(end: ConnectionEnd): void {
    end.losses++
    end.underWay = 0
    if (end.lives) this.wait(end)
    else this.forget(end)
  }

  private wait(end: ConnectionEnd): void {
    if (end.isWaiting) return
    const { now } = this.list
    end.isWaiting = true
    end.unanswered ??= now
    const left = end.unanswered + this.network.timeouts.timeout - now
    this.schedule(Math.max(0, Math.min(end.patience, left)), 'waited', end)
    end.patience *= 2
  }

  private goOn(end: ConnectionEnd): void {
    if (!end.lives) return
    end.isWaiting = false
    const { unanswered } = end
    const isLate = unanswered !== null && this.list.now - unanswered >= this.network.timeouts.timeout
    if (isLate) this.fail(end, 'timed out')
    else this.transmit(end)
  }

  /** Nobody at the other end knows the connection, which is answered by a reset. */
  private refuse(end: ConnectionEnd): void {
    const { host, peer, random } = end
    const from = peer.host.index
    if (!end.lives || this.isCut(from, host.index)) this.retransmit(end)
    else
      this.schedule(
        this.latency ?? this.network.behaviour(from, host.index).latency(random.word()),
        'reset',
        end,
      )
  }

  private keepAlive(end: ConnectionEnd): void {
    const ends = [end, end.peer]
    if (!ends.some(({ lives }) => lives)) {
      if (!end.isOver) this.forget(end)
      return
    }
    for (const each of ends) if (each.lives && each.segments.length === 0) this.bring(each, 'probe')
    this.schedule(this.network.timeouts.keepAlive, 'keep-alive', end)
  }

  private fail(end: ConnectionEnd, reason: Disconnected['reason']): void {
    if (end.pinned?.failure === undefined) this.end(end, reason)
  }

  /** An end learns that the connection is over, and its node is told, unless that has closed it. */
  private end(end: ConnectionEnd, reason: Disconnected['reason']): void {
    if (!end.lives) return
    const unanswered = end.segments.find(({ load }) => load !== null)?.load?.cause
    const cause = reason === 'closed' ? end.peer.closing : (unanswered ?? -1)
    this.forget(end)
    if (end.isClosed) return
    const message = endedBy(end.ending, reason)
    const type = this.record.types.find(message.type) ?? this.record.types.add(message.type)
    type.sent++
    this.tell(end, { type, message, call: 0, cause })
  }

  /** An end sends nothing more; what of it was still to arrive is lost. */
  private forget(end: ConnectionEnd): void {
    end.isOver = true
    end.losses++
    end.underWay = 0
    for (const { load, hasArrived } of end.segments.splice(0))
      if (load !== null && !hasArrived) this.lose({ end: end.peer, load })
    const { peer } = end
    if (peer.lives) return
    this.all.delete(end.connection)
    if (!peer.isOver) this.forget(peer)
  }

  /** Has a node get a message at its end of a connection. */
  tell(end: ConnectionEnd, load: Load): void {
    const streamed: Streamed = { end, load }
    const { list } = this
    const { index } = end.host
    list.add(
      list.now,
      entryKinds.streamed,
      index,
      end.peer.host.index,
      0,
      load.cause,
      streamed,
      load.type.number,
    )
  }

  private schedule(delay: Micros, what: Due['what'], end: ConnectionEnd): void {
    const due: Due = { what, end, losses: end.losses }
    this.list.schedule(this.list.now + delay, entryKinds.segment, -1, due)
  }

  /** Whether nothing gets from a node to another now. */
  private isCut(from: number, to: number): boolean {
    return this.network.isBlocked(from, to) || this.network.isClogged(from, to)
  }
}
