import type { Connection, NodeId } from '../../node/context.ts'
import { type Guest, guest, perProcess } from '../guest.ts'
import { socketError } from '../system-error.ts'
import { addressOf, isLoopback, lookUp, loopback, nodeAt } from './addresses.ts'
import { Endpoint, type Wire } from './endpoint.ts'
import { bytesOf, type Packet } from './packets.ts'

/** Where a socket is; the port of a Unix socket is its path. */
export interface Place {
  readonly address: string
  readonly port: number | string
}

/** How long a packet takes from a node to itself, µs. */
const loopbackLatency = 5

/** The ports of one protocol, and who takes what comes to each. */
class Bindings<Arrival> {
  private readonly bound = new Map<
    Place['port'],
    { address: string; take(arrival: Arrival, from: Place): void }
  >()
  private handedOut = 0

  /** One of Linux's ephemeral ports. */
  freePort(): number {
    const port = 32_768 + (this.handedOut++ % 28_232)
    return this.bound.has(port) ? this.freePort() : port
  }

  bind(
    syscall: string,
    name: string,
    wanted: Place['port'],
    take: (arrival: Arrival, from: Place) => void,
  ): Place | Error {
    const address = lookUp(name)
    if (address === null) return socketError('ENOTFOUND', 'getaddrinfo', { hostname: name })
    const place = { address, port: wanted === 0 ? this.freePort() : wanted }
    if (nodeAt(address) !== guest().host.id) return socketError('EADDRNOTAVAIL', syscall, place)
    if (this.bound.has(place.port)) return socketError('EADDRINUSE', syscall, place)
    this.bound.set(place.port, { address, take })
    return place
  }

  release({ port }: Place): void {
    this.bound.delete(port)
  }

  /** Who listens on the loopback address hears no other node. */
  taker(port: Place['port'], from: Place): ((arrival: Arrival, from: Place) => void) | undefined {
    const binding = this.bound.get(port)
    return binding && (isLoopback(from.address) || !isLoopback(binding.address)) ? binding.take : undefined
  }
}

/** The sockets of a process, over the connections and messages of its node. */
class Ports {
  readonly tcp = new Bindings<Endpoint>()
  readonly udp = new Bindings<Buffer>()
  private readonly endpoints = new Map<Connection, Endpoint>()
  private readonly owner: Guest
  private loops = 0

  constructor(owner: Guest) {
    this.owner = owner
  }

  connect(node: NodeId, port: Place['port'], from: number): Endpoint {
    const { ctx, id } = this.owner.host
    const connection = node === id ? `${++this.loops}` : ctx.connect(node)
    const wire = this.wire(node, connection)
    wire.send({ type: 'SYN', port, from })
    return this.open(connection, wire)
  }

  sendDatagram(node: NodeId, packet: Packet): void {
    this.wire(node, node).send(packet)
  }

  receive(packet: Packet, node: NodeId, connection: Connection): void {
    this.owner.jobs.run(() => this.dispatch(packet, node, connection))
  }

  close(): void {
    for (const endpoint of this.endpoints.values()) endpoint.close()
  }

  private dispatch(packet: Packet, node: NodeId, connection: Connection): void {
    const known = this.endpoints.get(connection)
    if (packet.type !== 'SYN' && packet.type !== 'UDP') {
      this.owner.jobs.context = known?.context ?? null
      known?.receive(packet)
      return
    }
    const from = { address: node === this.owner.host.id ? loopback : addressOf(node), port: packet.from }
    if (packet.type === 'UDP') this.udp.taker(packet.port, from)?.(bytesOf(packet.bytes), from)
    else if (known === undefined && connection !== '')
      this.accept(this.wire(node, connection), connection, packet.port, from)
  }

  private accept(wire: Wire, connection: Connection, port: Place['port'], from: Place): void {
    const take = this.tcp.taker(port, from)
    if (take === undefined) {
      wire.close()
      return
    }
    wire.send({ type: 'ACCEPT' })
    const endpoint = this.open(connection, wire)
    endpoint.isEstablished = true
    take(endpoint, from)
  }

  private open(connection: Connection, wire: Wire): Endpoint {
    const endpoint = new Endpoint(wire)
    this.endpoints.set(connection, endpoint)
    return endpoint
  }

  /** The two ends of a connection within the node are a number and its negative. */
  private wire(node: NodeId, connection: Connection): Wire {
    const { ctx, id } = this.owner.host
    const send = (packet: Packet) => {
      if (node !== id) ctx.send(connection, packet)
      else this.owner.request('system', loopbackLatency, () => this.dispatch(packet, id, `${-connection}`))
    }
    const close = () => {
      this.endpoints.delete(connection)
      if (node !== id) ctx.close(connection)
      else send({ type: 'disconnected', reason: 'closed' })
    }
    return { send, close }
  }
}

export const portsOf = perProcess((owner) => new Ports(owner))
