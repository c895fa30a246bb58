import { activeSample } from '../../../platform/progress/event-sample.ts'
import type { Connection, NodeId } from '../../../simulator/node/context.ts'
import { openPortsAtRefusal, type Packet } from '../../../simulator/node/packet.ts'
import { createSocketError } from '../system-error.ts'
import {
  findNodeByAddress,
  getNodeAddress,
  isLocalhost,
  isLoopback,
  loopback,
  resolveHostname,
} from './addresses.ts'
import { Endpoint, type Wire } from './endpoint.ts'
import { noteServer, noteTraffic } from './host-usage.ts'
import { Loopback } from './loopback.ts'
import { fromLatin1 } from './packets.ts'
import {
  bindingWait,
  getPortOwners,
  type PortOwners,
  sharesLocalhost,
  type TransportProtocol,
} from './port-owners.ts'
import type { SocketHost } from './socket-host.ts'
import { noteMissingServer } from './unsimulated-databases.ts'

/** A socket's address. For a Unix socket, `port` is its path. */
export interface SocketAddress {
  readonly address: string
  readonly port: number | string
}

/** Linux's range. */
const ephemeralPorts = { first: 32_768, count: 28_232 }

/** The bound ports of one protocol, and their handlers of incoming connections or datagrams. */
class Bindings<Incoming> {
  private readonly owner: SocketHost
  private readonly bound = new Map<
    SocketAddress['port'],
    { address: string; handler(incoming: Incoming, from: SocketAddress): void }
  >()
  private ephemeralCount = 0
  private readonly portOwners: PortOwners

  constructor(owner: SocketHost, protocol: TransportProtocol) {
    this.owner = owner
    this.portOwners = getPortOwners(owner.host, protocol)
  }

  /** Returns a free ephemeral port. Nodes that share localhost divide the range among them. */
  allocatePort(): number {
    const { host } = this.owner
    const [part, partCount] = sharesLocalhost(host)
      ? [host.index, host.environment.nodes.length]
      : [0, 1]
    const size = Math.floor(ephemeralPorts.count / partCount)
    const port = ephemeralPorts.first + part * size + (this.ephemeralCount++ % size)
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
    const { owner, bound } = this
    const { port } = socketAddress
    bound.set(port, { address, handler })
    noteServer(owner.host)
    if (typeof port === 'number')
      this.portOwners.addBinding(port, owner.host, () => !owner.hasExited && bound.has(port))
    return socketAddress
  }

  release({ port }: SocketAddress): void {
    this.bound.delete(port)
  }

  /**
   * Calls `send` with the recipient of traffic to an address of `node`. That is another node if it
   * owns this port of a shared localhost.
   */
  route(node: NodeId, { address, port }: SocketAddress, send: (recipient: NodeId) => void): void {
    const { owner, portOwners } = this
    noteTraffic(owner.host)
    if (typeof port === 'string' || !isLocalhost(address) || this.bound.has(port)) {
      send(node)
      return
    }
    const sendToOwner = () => send(portOwners.selectRecipient(port, node))
    if (portOwners.awaitsBinding(port)) owner.scheduleRequest('system', bindingWait, sendToOwner)
    else sendToOwner()
  }

  findHandler(
    port: SocketAddress['port'],
    from: SocketAddress,
  ): ((incoming: Incoming, from: SocketAddress) => void) | undefined {
    const binding = this.bound.get(port)
    return binding && (isLoopback(from.address) || !this.isPrivate(binding.address))
      ? binding.handler
      : undefined
  }

  /** A port that only its own node can reach is listed with its address. */
  list(): string[] {
    return [...this.bound].map(([port, { address }]) =>
      typeof port === 'number' && this.isPrivate(address) ? `${address}:${port}` : `${port}`,
    )
  }

  isEmpty(): boolean {
    return this.bound.size === 0
  }

  /** Whether a socket that is bound to this address receives nothing from other nodes. */
  private isPrivate(address: string): boolean {
    return isLoopback(address) && !sharesLocalhost(this.owner.host)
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
    this.tcp = new Bindings(owner, 'TCP')
    this.udp = new Bindings(owner, 'UDP')
  }

  /** @param node The node that has the address of `remote`. */
  connect(node: NodeId, remote: SocketAddress, from: number, isSecure = false): Endpoint {
    const { ctx, id } = this.owner.host
    let isAbandoned = false
    const unrouted: Wire = { node, connection: '', send() {}, close: () => (isAbandoned = true) }
    const endpoint = new Endpoint(this.owner, unrouted)
    const syn = { type: 'SYN', port: remote.port, from, ...(isSecure && { isSecure }) } as const
    this.tcp.route(node, remote, (recipient) => {
      if (isAbandoned) return
      const connection = recipient === id ? `${++this.loopbackCount}` : ctx.connect(recipient)
      endpoint.wire = this.createWire(recipient, connection)
      endpoint.wire.send(recipient === node ? syn : { ...syn, isLocalhost: true })
      this.endpoints.set(connection, endpoint)
    })
    return endpoint
  }

  sendDatagram(node: NodeId, address: string, packet: Packet & { readonly type: 'UDP' }): void {
    this.udp.route(node, { address, port: packet.port }, (recipient) => {
      const wire = this.createWire(recipient, recipient)
      wire.send(recipient === node ? packet : { ...packet, isLocalhost: true })
    })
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
    noteTraffic(this.owner.host)
    const from = {
      address:
        node === this.owner.host.id || packet.isLocalhost
          ? loopback
          : getNodeAddress(this.owner.host, node),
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
    const endpoint = new Endpoint(this.owner, wire)
    this.endpoints.set(connection, endpoint)
    endpoint.isEstablished = true
    handler(endpoint, from)
  }

  /** The two ends of a loopback connection are identified by a number and its negation. */
  private createWire(node: NodeId, connection: Connection): Wire {
    const { ctx, id } = this.owner.host
    const activity = this.owner.describer?.sockets
    const send = (packet: Packet, type?: string) => {
      activity?.noteSent(packet, node, connection)
      const message = type === undefined ? packet : { type, $: packet }
      activeSample?.notePacket(this.owner.host, node, connection, message)
      if (node !== id) ctx.send(connection, message)
      else this.loopback.send(packet, connection, (it) => this.dispatch(it, id, `${-connection}`))
    }
    const close = () => {
      this.endpoints.delete(connection)
      if (!this.owner.hasExited) activity?.noteClosed(connection)
      if (node !== id) ctx.close(connection)
      else send({ type: 'disconnected', reason: 'closed' })
    }
    return { node, connection, send, close }
  }
}
