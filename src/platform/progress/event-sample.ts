// Counts the events of a short part of a run by their names. Meanwhile, wherever the user's code sends
// a message or sets a timer, it notes the line under the same name. So an event has a line even if it
// was scheduled before the sample began, provided that the code schedules more of its kind.
//
// A sample begins at a real time, and is called from the user's code. So it throws nothing, and its
// work in one event is limited.

import { getOrCreate, increment, sum } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { parseConnection } from '../../simulator/node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { EventSampler } from '../../simulator/node/monitoring.ts'
import { readPacket } from '../../simulator/node/packet.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import { kindNumbers } from '../../simulator/trace/journal.ts'
import { internalEventName, nameDelivery, nameTimer } from './event-names.ts'

const stacksPerEventMax = 500
/** Fewer events of one name may each be slow, without any loop. */
const repeatsMin = 5

/** The events that share a name. */
export interface EventGroup {
  readonly name: string
  /** How many happened on each route, which is `a → b` or `within a`. */
  readonly routes: Map<string, number>
  /** The nodes that have sent or started them. */
  readonly sources: Set<NodeId>
  /** For each node, how many each of the user's lines has sent or started during the sample. */
  readonly lines: Map<NodeId, Map<string, number>>
  /** One of its messages, in which the credential filter may find a part of the name. */
  message?: AnyMessage
}

/** `null` unless a notice is due and its run is handling events. */
export let activeSample: EventSample | null = null

export class EventSample implements EventSampler {
  readonly groups = new Map<string, EventGroup>()
  readonly startedAt: Micros
  eventCount = 0
  /** Whether a client, such as the body of an inline test, has received a message. */
  reachesClient = false
  private readonly simulation: Simulation
  /** By node and connection, the line that first wrote the data which is yet to be sent. */
  private readonly writers = new Map<string, string>()
  /** The names of the packets that were sent during the sample, when their direction was known. */
  private readonly packetNames = new WeakMap<AnyMessage, string>()
  private stacksLeft = stacksPerEventMax
  /** `null` while the sample is paused. */
  private stoppers: (() => void)[] | null = null

  constructor(simulation: Simulation) {
    this.simulation = simulation
    this.startedAt = simulation.now
  }

  get hasRepeats(): boolean {
    return [...this.groups.values()].some(({ routes }) => sum([...routes.values()]) >= repeatsMin)
  }

  resume(): void {
    if (this.stoppers !== null) return
    const { components, hosts } = this.simulation
    const trackers = new Set(hosts.map(({ spec }) => spec.definition.monitoring?.trackCode))
    this.stoppers = [...trackers].flatMap((track) => track?.((it) => this.captureStack(it)) ?? [])
    components.recorder.setSampler(this)
    activeSample = this
  }

  pause(): void {
    if (this.stoppers === null) return
    for (const stop of this.stoppers) stop()
    this.stoppers = null
    this.simulation.components.recorder.setSampler(null)
    activeSample = null
  }

  onEvent(kind: number, node: number, peer: number, detail: unknown): void {
    const { nodes, hosts } = this.simulation
    this.reachesClient ||= kind === kindNumbers.deliver && hosts[node]!.spec.definition.client
    const id = nodes[node] ?? 'the network'
    this.eventCount++
    this.stacksLeft = stacksPerEventMax
    if (kind === kindNumbers.deliver) this.countMessage(nodes[peer] ?? id, id, detail as AnyMessage)
    else this.count(nameLocalEvent(kind, detail), id, id)
  }

  onSend(sender: number, message: AnyMessage): void {
    const host = this.simulation.hosts[sender]!
    if (readPacket(message) === null) this.addLine(tryToName(message), host, this.locateCode(host))
  }

  /** Also call this where code defers its work, so that the work inherits its line. */
  locateCode(host: NodeInstance): string | null {
    return this.captureStack(() => host.spec.definition.monitoring?.locateCode(host)) ?? null
  }

  noteTimer(host: NodeInstance, name: string): void {
    this.addLine(nameTimer(name), host, this.locateCode(host))
  }

  /** Data is sent at the end of the event, when the code that wrote it has returned. */
  noteWrite(host: NodeInstance, connection: Connection): void {
    const key = `${host.id} ${connection}`
    const line = this.writers.get(key) ?? this.locateCode(host)
    if (line !== null) this.writers.set(key, line)
  }

  noteAllSent(host: NodeInstance, connection: Connection): void {
    this.writers.delete(`${host.id} ${connection}`)
  }

  notePacket(host: NodeInstance, to: NodeId, connection: Connection, message: AnyMessage): void {
    const isData = readPacket(message)?.type === 'DATA'
    const line = isData ? this.writers.get(`${host.id} ${connection}`) : this.locateCode(host)
    const name = tryToName(message, isData && isClientEnd(host.id, to, connection))
    this.packetNames.set(message, name)
    this.addLine(name, host, line ?? null)
    // The event loop sees a packet within a node only as an internal timer.
    if (to === host.id) this.countMessage(to, to, message)
  }

  private captureStack<Result>(capture: () => Result): Result | undefined {
    if (--this.stacksLeft < 0) return undefined
    try {
      return capture()
    } catch {
      // The user may have installed a formatter of stack traces that fails.
      return undefined
    }
  }

  private countMessage(from: NodeId, to: NodeId, message: AnyMessage): void {
    const group = this.count(this.packetNames.get(message) ?? tryToName(message), from, to)
    group.message ??= message
  }

  private count(name: string, from: NodeId, to: NodeId): EventGroup {
    const group = this.getGroup(name)
    increment(group.routes, from === to ? `within ${to}` : `${from} → ${to}`)
    group.sources.add(from)
    return group
  }

  private addLine(name: string, { id }: NodeInstance, line: string | null): void {
    if (line)
      increment(
        getOrCreate(this.getGroup(name).lines, id, () => new Map()),
        line,
      )
  }

  private getGroup(name: string): EventGroup {
    const create = () => ({ name, routes: new Map(), sources: new Set<NodeId>(), lines: new Map() })
    return getOrCreate(this.groups, name, create)
  }
}

/** The ends of a connection within a node are a number at the client, and its negation. */
function isClientEnd(from: NodeId, to: NodeId, connection: Connection): boolean {
  return from === to ? Number(connection) > 0 : parseConnection(connection).initiator === from
}

function tryToName(message: AnyMessage, isFromClient = false): string {
  try {
    return nameDelivery(message, isFromClient)
  } catch {
    // A packet that begins in the middle of a frame may be malformed in any way.
    return message.type
  }
}

function nameLocalEvent(kind: number, detail: unknown): string {
  if (kind === kindNumbers.timeout) return nameTimer(String(detail))
  return kind === kindNumbers.boot ? 'restart' : internalEventName
}
