import { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { Location, Topology } from '../network/topology.ts'
import { checkEmptyBroadcast, failUnknownNode } from '../node/argument-checks.ts'
import { steadyOrigin } from '../node/clock.ts'
import type { AnyMessage, Connection, NodeId, NodeKind } from '../node/context.ts'
import type { NodeSpec } from '../node/definition.ts'
import type { Host } from '../node/host.ts'
import { locationsOf } from '../node/machine.ts'
import type { MessageHandlers, StorageLatencies, World } from '../node/world.ts'
import type { DiskFaultKind } from '../storage/disk.ts'
import type { Connections } from './connections.ts'
import { type EventList, entryKinds, type PendingSync } from './event-list.ts'
import type { Roster } from './roster.ts'
import type { RunRecord } from './run-record.ts'
import type { Sending } from './sending.ts'
import type { TimerDelays } from './timer-pins.ts'
import type { Transmission } from './transmission.ts'
import type { Work } from './work.ts'

/** What stays the same for all nodes throughout a run. */
export interface NodeWorldOptions {
  readonly nodes: readonly NodeId[]
  readonly indexes: ReadonlyMap<NodeId, number>
  /** Where they stand, if the scenario tells machines. */
  readonly locations: readonly Location[] | null
  readonly topology: Topology | null
  readonly rewindable: boolean
  readonly placesWaits: boolean
  readonly storage: StorageLatencies
  readonly workers: Work
  readonly timerFates: TimerDelays | null
  /** What all random streams of the run begin their labels with. */
  readonly seed: string
}

/** The world as the nodes of a run reach it. */
export class NodeWorld implements World {
  readonly nodes: readonly NodeId[]
  readonly rewindable: boolean
  readonly placesWaits: boolean
  readonly storage: StorageLatencies
  readonly workers: Work
  readonly timerFates: TimerDelays | null
  private readonly indexes: ReadonlyMap<NodeId, number>
  private readonly topology: Topology | null
  private locations: readonly Location[] | null
  private readonly seed: string
  private readonly list: EventList
  private readonly record: RunRecord
  private readonly sending: Sending
  private readonly transmission: Transmission
  private readonly connections: Connections
  private readonly handlers = new Map<NodeSpec, MessageHandlers>()
  private calls = 0
  private hosts: readonly Host[] = []
  private roster!: Roster

  constructor(
    list: EventList,
    record: RunRecord,
    sending: Sending,
    transmission: Transmission,
    connections: Connections,
    options: NodeWorldOptions,
  ) {
    this.list = list
    this.record = record
    this.sending = sending
    this.transmission = transmission
    this.connections = connections
    this.nodes = options.nodes
    this.indexes = options.indexes
    this.rewindable = options.rewindable
    this.placesWaits = options.placesWaits
    this.storage = options.storage
    this.workers = options.workers
    this.timerFates = options.timerFates
    this.topology = options.topology
    this.locations = options.locations
    this.seed = options.seed
  }

  /** Takes in who lives in it, once they are made. */
  populate(hosts: readonly Host[], roster: Roster): void {
    this.hosts = hosts
    this.roster = roster
  }

  get now(): Micros {
    return this.list.now
  }

  address(from: Host, to: NodeId): number {
    const { nodes } = this
    // Who is written to once is often written to again; or, where many are, the next one.
    const last = from.addressee
    if (to === nodes[last]) return last
    const next = last + 1
    if (next < nodes.length && to === nodes[next]) {
      from.addressee = next
      return next
    }
    return this.lookUp(from, to)
  }

  private lookUp(from: Host, to: NodeId): number {
    const index = this.indexes.get(to)
    if (index === undefined)
      return this.connections.address(from, to) ?? this.failToFind(from, to, 'send(to, …)')
    from.addressee = index
    return index
  }

  steadyNow(host: Host): Micros {
    const { now } = this
    const origin = steadyOrigin(this.locate(host, host.id).machine)
    return origin + (host.clock === null ? now : host.clock.steady(now))
  }

  locate(from: Host, node: NodeId): Location {
    const index = this.indexes.get(node)
    if (index === undefined) this.failToFind(from, node, 'locate(node)')
    this.locations ??= locationsOf(this.nodes, {}, this.topology)
    return this.locations[index]!
  }

  connect(from: Host, to: NodeId, ending: AnyMessage, farEnding: AnyMessage): number {
    const index = this.indexes.get(to) ?? this.failToFind(from, to, 'connect(to)')
    this.transmission.usesConnections()
    return this.connections.connect(from, index, ending, farEnding)
  }

  close(from: Host, connection: Connection): void {
    this.connections.close(from, connection)
  }

  private failToFind(from: Host, to: NodeId, call: string): never {
    return failUnknownNode(from.id, call, to, this.nodes)
  }

  addNode(from: Host, node: NodeId | NodeKind<unknown>, delay: Micros): number {
    const { roster } = this
    const host =
      typeof node === 'string' ? this.hostOf(from, node, 'addNode(node)') : roster.fresh(from, node)
    return host === null ? -1 : roster.call(from, host, delay)
  }

  removeNode(from: Host, node: NodeId, keepsDisk: boolean): void {
    this.roster.dismiss(from, this.hostOf(from, node, 'removeNode(node)'), keepsDisk)
  }

  private hostOf(from: Host, node: NodeId, call: string): Host {
    const index = this.indexes.get(node)
    return index === undefined ? this.failToFind(from, node, call) : this.hosts[index]!
  }

  send(from: Host, to: number, name: string, message: AnyMessage, call: number): void {
    this.sending.send(from, to, name, message, call)
  }

  setTimer(host: Host, at: Micros, timer: number, cause = this.record.current): void {
    const generation = host.timers.generation(timer)
    this.list.add(at, entryKinds.timer, host.index, timer, generation, cause, undefined)
  }

  fsync(host: Host, file: string, completion: string): void {
    const covered = host.disk.writes(file)
    const sync: PendingSync = { file, completion, covered }
    const pinned = this.timerFates?.sync?.(host.id, file) ?? null
    if (pinned === null && this.workers.write(host, host.disk.unsynced(file), sync)) return
    const at = this.list.now + (pinned ?? this.storage.fsync)
    this.list.schedule(at, entryKinds.synced, host.index, sync, host.incarnation, this.record.current)
  }

  handlersOf(spec: NodeSpec): MessageHandlers {
    let handlers = this.handlers.get(spec)
    if (handlers === undefined) {
      handlers = []
      this.handlers.set(spec, handlers)
    }
    return handlers
  }

  checkEmptyBroadcast(from: Host, message: AnyMessage): void {
    const specs = this.hosts.map(({ spec }) => spec)
    checkEmptyBroadcast(from.id, from.spec, message, specs)
  }

  newCall(): number {
    return ++this.calls
  }

  random(label: string): Random {
    return new Random(`${this.seed}/${label}`)
  }

  note(host: Host, label: string): void {
    this.record.note(host.index, label)
  }

  print(host: Host, line: string): void {
    this.record.print(host.index, line)
  }

  measure(host: Host, name: string, value: number, unit: string): void {
    this.record.measure(host.index, name, value, unit)
  }

  invoke(host: Host, input: unknown): number {
    return this.record.invoke(host, input)
  }

  complete(host: Host, operation: number, output: unknown): void {
    this.record.returned(host, operation, 'ok', output)
  }

  fail(host: Host, operation: number, reason: unknown): void {
    this.record.returned(host, operation, 'failed', reason)
  }

  diskFault(kind: DiskFaultKind): void {
    this.record.counters.fault(`${kind} took effect`)
  }
}
