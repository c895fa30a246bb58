import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { readPacket } from '../../../simulator/node/packet.ts'
import type { RuntimeEffect } from '../../../simulator/node/runtime-fault-kinds.ts'
import { type Action, EventNotes } from '../../shared/describe/event-notes.ts'
import { SocketActivity } from '../../shared/describe/socket-activity.ts'
import { Ports } from '../../shared/sockets/ports.ts'
import type { SocketHost } from '../../shared/sockets/socket-host.ts'
import { asyncSources } from '../run/async-sources.ts'
import { runAtEndOfEvent } from '../run/ownership.ts'
import type { Incarnation } from './incarnation.ts'

const networks = new WeakMap<Incarnation, NodeNetwork>()

/** Gives an async node the ports and TCP endpoints that programs have. */
class NodeNetwork implements SocketHost {
  readonly host
  readonly pid
  readonly describer
  readonly launch = {}
  readonly jobs = { context: null, run: (callback: () => void) => callback() }
  readonly pendingFlushes: SocketHost['pendingFlushes'] = {
    // The frames of one call are written over many ticks.
    push: (endpoint) =>
      (endpoint.isHttp2 ? runAtEndOfEvent : process.nextTick)(() => endpoint.flush()),
  }
  readonly ports: Ports
  readonly hasExited = false
  refCount = 0
  private readonly node: Incarnation

  constructor(node: Incarnation) {
    this.node = node
    this.host = node.instance
    this.pid = node.instance.incarnation
    this.describer = node.describer ? { sockets: describeSockets(node) } : null
    this.ports = new Ports(this)
  }

  get steadyNow(): Micros {
    return this.host.ctx.steadyNow
  }

  hasFault(kind: RuntimeEffect): boolean {
    return this.host.runtimeFaults?.includes(kind) === true
  }

  scheduleRequest(_kind: 'system', delay: Micros, run: () => void): void {
    this.setSystemTimer(delay, run)
  }

  setSystemTimer(delay: Micros, run: () => void): () => void {
    return this.node.setTimer('socket', delay, run)
  }
}

function describeSockets({ name, describer, instance }: Incarnation): SocketActivity {
  const notes: EventNotes = Object.assign(new EventNotes(), {
    addCause({ text }: Action, isNotable = true) {
      describer!.setEventCause(`${name} ${text}`, null)
      if (notes.isAnomaly) describer!.markAsAnomaly(notes.isRefusal)
      if (!isNotable) describer!.markAsWakeUp()
      notes.clear()
    },
    addEffect({ text, isTraffic }: Action) {
      describer!.addEffect(text, isTraffic)
      // Closing a connection early says nothing about the next packet.
      notes.isAnomaly = false
    },
  })
  describer!.sockets = new SocketActivity(notes, instance, () => asyncSources)
  return describer!.sockets
}

export function getPorts(node: Incarnation): Ports {
  return getOrCreate(networks, node, () => new NodeNetwork(node)).ports
}

export function isListening(node: Incarnation): boolean {
  return networks.get(node)?.ports.tcp.isEmpty() === false
}

/** Passes a packet to the node's sockets. Returns false for any other message. */
export function receivePacket(node: Incarnation, message: AnyMessage): boolean {
  const { connection, from } = node.instance.ctx
  const packet = connection === '' ? null : readPacket(message)
  const isPacket = packet !== null && (networks.has(node) || packet.type === 'SYN')
  if (isPacket) getPorts(node).receive(packet, from, connection)
  return isPacket
}

/** Reads a field that Node.js keeps under a private symbol. */
export function readPrivateField(owner: object, name: string): unknown {
  const key = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name)
  return key && Reflect.get(owner, key)
}
