import type { Connection, NodeId } from '../../simulator/node/context.ts'
import { openPortsAtRefusal, type Packet } from '../../simulator/node/packet.ts'
import { createSocketError } from '../system-error.ts'
import {
  findNodeByAddress,
  getNodeAddress,
  isLoopback,
  loopback,
  resolveHostname,
} from './addresses.ts'
import { Endpoint, type Wire } from './endpoint.ts'
import { Loopback } from './loopback.ts'
import { fromLatin1 } from './packets.ts'
import type { SocketHost } from './socket-host.ts'
import { noteMissingServer } from './unsimulated-databases.ts'

/** A socket's address. For a Unix socket, `port` is its path. */
export interface SocketAddress {
  readonly address: string
  readonly port: number | string
}

/** The bound ports of one protocol, and their handlers of incoming connections or datagrams. */
class Bindings<Incoming> {
  private readonly owner: SocketHost
  private readonly bound = new Map<
    SocketAddress['port'],
    { address: string; handler(incoming: Incoming, from: SocketAddress): void }
  >()
  private ephemeralCount = 0

  constructor(owner: SocketHost) {
    this.owner = owner
  }

  /** Returns a free port from Linux's ephemeral range. */
  allocatePort(): number {
    const port = 32_768 + (this.ephemeralCount++ % 28_232)
    return this.bound.has(port) ? this.allocatePort() : port
  }

  bind(
    syscall: string,
    name: string,
    requestedPort: SocketAddress['port'],
    handler: (incoming: Incoming, from: SocketAddress) => void,
  ): SocketAddress | Error {
    const address = resolveHostname(this.owner.host, name)
    if (address === null) return createSocketError('ENOTFOUND', 'getaddrinfo', { hostname: name })
    const socketAddress = {
      address,
      port: requestedPort === 0 ? this.allocatePort() : requestedPort,
    }
    if (findNodeByAddress(this.owner.host, address) !== this.owner.host.id)
      return createSocketError('EADDRNOTAVAIL', syscall, socketAddress)
    if (this.bound.has(socketAddress.port))
      return createSocketError('EADDRINUSE', syscall, socketAddress)
    this.bound.set(socketAddress.port, { address, handler })
    return socketAddress
  }

  release({ port }: SocketAddress): void {
    this.bound.delete(port)
  }

  /** A socket bound to the loopback address receives nothing from other nodes. */
  findHandler(
    port: SocketAddress['port'],
    from: SocketAddress,
  ): ((incoming: Incoming, from: SocketAddress) => void) | undefined {
    const binding = this.bound.get(port)
    return binding && (isLoopback(from.address) || !isLoopback(binding.address))
      ? binding.handler
      : undefined
  }

  /** A port that only its own node can reach is listed with its address. */
  list(): string[] {
    return [...this.bound].map(([port, { address }]) =>
      typeof port === 'number' && isLoopback(address) ? `${address}:${port}` : `${port}`,
    )
  }

  isEmpty(): boolean {
    return this.bound.size === 0
  }
}

/** Maps a process's sockets onto its node's connections and messages. */
export class Ports {
  private readonly owner: SocketHost
  private readonly endpoints = new Map<Connection, Endpoint>()
  private readonly loopback: Loopback
  private loopbackCount = 0
  readonly tcp: Bindings<Endpoint>
  readonly udp: Bindings<Buffer>

  constructor(owner: SocketHost) {
    this.owner = owner
    this.loopback = new Loopback(owner)
    this.tcp = new Bindings(owner)
    this.udp = new Bindings(owner)
  }

  connect(node: NodeId, port: SocketAddress['port'], from: number, isSecure = false): Endpoint {
    const { ctx, id } = this.owner.host
    const connection = node === id ? `${++this.loopbackCount}` : ctx.connect(node)
    const wire = this.createWire(node, connection)
    wire.send({ type: 'SYN', port, from, ...(isSecure && { isSecure }) })
    return this.open(connection, wire)
  }

  sendDatagram(node: NodeId, packet: Packet): void {
    this.createWire(node, node).send(packet)
  }

  receive(packet: Packet, node: NodeId, connection: Connection): void {
    this.owner.jobs.run(() => this.dispatch(packet, node, connection))
  }

  close(): void {
    for (const endpoint of this.endpoints.values()) endpoint.close()
  }

  private dispatch(packet: Packet, node: NodeId, connection: Connection): void {
    // The describer exists only in a replay for a failure report, where it logs I/O.
    const activity = this.owner.describer?.sockets
    activity?.noteReceived(packet, node, connection)
    const endpoint = this.endpoints.get(connection)
    if (packet.type !== 'SYN' && packet.type !== 'UDP') {
      this.owner.jobs.context = endpoint?.context ?? null
      if (activity === undefined) endpoint?.receive(packet)
      else activity.trackReceipt(packet, connection, () => endpoint?.receive(packet))
      return
    }
    const from = {
      address: node === this.owner.host.id ? loopback : getNodeAddress(this.owner.host, node),
      port: packet.from,
    }
    if (packet.type === 'UDP')
      this.udp.findHandler(packet.port, from)?.(fromLatin1(packet.bytes), from)
    else if (endpoint === undefined && connection !== '')
      this.accept(this.createWire(node, connection), connection, packet, from)
  }

  private accept(
    wire: Wire,
    connection: Connection,
    packet: Packet & { readonly type: 'SYN' },
    from: SocketAddress,
  ): void {
    const { port, isSecure } = packet
    // As behind a proxy that terminates TLS, `https://name` also reaches a server on port 80.
    const handler =
      this.tcp.findHandler(port, from) ??
      (isSecure && port === 443 ? this.tcp.findHandler(80, from) : undefined)
    if (handler === undefined) {
      noteMissingServer(port)
      if (this.owner.describer) openPortsAtRefusal.set(packet, this.tcp.list())
      this.owner.describer?.sockets.noteRefused(connection)
      wire.close()
      return
    }
    wire.send({ type: 'ACCEPT' })
    const endpoint = this.open(connection, wire)
    endpoint.isEstablished = true
    handler(endpoint, from)
  }

  private open(connection: Connection, wire: Wire): Endpoint {
    const endpoint = new Endpoint(this.owner, wire)
    this.endpoints.set(connection, endpoint)
    return endpoint
  }

  /** The two ends of a loopback connection are identified by a number and its negation. */
  private createWire(node: NodeId, connection: Connection): Wire {
    const { ctx, id } = this.owner.host
    const activity = this.owner.describer?.sockets
    const send = (packet: Packet, type?: string) => {
      activity?.noteSent(packet, node, connection)
      const message = type === undefined ? packet : { type, $: packet }
      if (node !== id) ctx.send(connection, message)
      else this.loopback.send(packet, connection, () => this.dispatch(packet, id, `${-connection}`))
    }
    const close = () => {
      this.endpoints.delete(connection)
      if (!this.owner.hasExited) activity?.noteClosed(connection)
      if (node !== id) ctx.close(connection)
      else send({ type: 'disconnected', reason: 'closed' })
    }
    return { connection, send, close }
  }
}
