import type { Fault, Intrusion } from '../faults/fault.ts'
import { hashText } from '../kernel/text-hash.ts'
import type { Micros } from '../kernel/time.ts'
import type { Network } from '../network/network.ts'
import type { Location } from '../network/topology.ts'
import type { NodeSpec } from '../node/definition.ts'
import type { Host } from '../node/host.ts'
import { kindNumbers } from '../trace/journal.ts'
import type { Connections } from './connections.ts'
import { type EventList, entryKinds } from './event-list.ts'
import { FaultInjector } from './fault-injector.ts'
import type { ActiveFault, Target } from './fault-target.ts'
import type { InFlight } from './in-flight.ts'
import type { Intruder } from './intruder.ts'
import type { HeldMessage, MessageDelays } from './message-delays.ts'
import type { Neighbours } from './neighbours.ts'
import type { NodeEvents } from './node-events.ts'
import type { NodeWorld } from './node-world.ts'
import type { Observer } from './observer.ts'
import type { PerilsOfRun } from './perils.ts'
import type { Roster } from './roster.ts'
import type { RunRecord } from './run-record.ts'
import type { Scenario } from './scenario.ts'
import type { Traffic } from './traffic.ts'
import type { Transmission } from './transmission.ts'
import type { Work } from './work.ts'

/** The parts of a run that faults work on. */
export interface ClusterEventsParts {
  readonly scenario: Scenario
  readonly list: EventList
  readonly record: RunRecord
  readonly network: Network
  readonly hosts: readonly Host[]
  readonly neighbours: Neighbours
  readonly world: NodeWorld
  readonly indexes: ReadonlyMap<string, number>
  readonly inFlight: InFlight
  readonly connections: Connections
  readonly intruder: Intruder
  readonly delays: MessageDelays
  readonly transmission: Transmission
  readonly nodeEvents: NodeEvents
  readonly work: Work
  readonly traffic: Traffic | null
  readonly observer: Observer
  /** `null` when nobody asks for them. */
  readonly perils: PerilsOfRun | null
  readonly roster: Roster
}

/** What happens to the cluster as a whole: faults strike and end, and the scenario heals. */
export class ClusterEvents implements Target {
  readonly scenario: Scenario
  readonly network: Network
  readonly hosts: readonly Host[]
  readonly neighbours: Neighbours
  readonly delays: MessageDelays
  readonly transmission: Transmission
  private readonly world: NodeWorld
  private readonly list: EventList
  private readonly record: RunRecord
  private readonly indexes: ReadonlyMap<string, number>
  private readonly inFlight: InFlight
  private readonly connections: Connections
  private readonly intruder: Intruder
  private readonly nodeEvents: NodeEvents
  private readonly work: Work
  private readonly traffic: Traffic | null
  private readonly observer: Observer
  private readonly perils: PerilsOfRun | null
  private readonly roster: Roster
  private readonly injector: FaultInjector
  /** The journal's entry of the latest fault, end of a fault or healing: why nodes restart. */
  private latest = -1
  private hasHealed = false

  constructor(parts: ClusterEventsParts) {
    this.scenario = parts.scenario
    this.network = parts.network
    this.hosts = parts.hosts
    this.neighbours = parts.neighbours
    this.world = parts.world
    this.list = parts.list
    this.record = parts.record
    this.indexes = parts.indexes
    this.inFlight = parts.inFlight
    this.connections = parts.connections
    this.intruder = parts.intruder
    this.delays = parts.delays
    this.transmission = parts.transmission
    this.nodeEvents = parts.nodeEvents
    this.work = parts.work
    this.traffic = parts.traffic
    this.observer = parts.observer
    this.perils = parts.perils
    this.roster = parts.roster
    this.injector = new FaultInjector(this)
  }

  get now(): Micros {
    return this.list.now
  }

  /** Lets happen what an entry of the event list says of the cluster. */
  process(kind: number, entry: number): void {
    const { list } = this
    if (kind === entryKinds.worked || kind === entryKinds.streamed) {
      this.nodeEvents.process(kind, entry)
      return
    }
    if (kind === entryKinds.come || kind === entryKinds.go) {
      this.regroup(kind, entry)
      return
    }
    const payload = list.payload(entry)
    list.release(entry)
    if (kind === entryKinds.cut) return
    if (kind === entryKinds.reading) {
      this.record.gauges!.read()
      return
    }
    if (kind === entryKinds.through) {
      this.traffic!.advance()
      return
    }
    if (kind === entryKinds.segment) {
      this.connections.transport.process(payload)
      return
    }
    if (kind === entryKinds.release) {
      this.delays.release(payload as HeldMessage)
      return
    }
    if (kind === entryKinds.fault) {
      // A conditional fault may have been on its way when the scenario healed.
      if (!this.hasHealed) this.strike(payload as Fault)
    } else if (kind === entryKinds.faultEnd) {
      const active = payload as ActiveFault
      this.begin(kindNumbers['fault-end'], active.id, active.fault)
      this.injector.end(active)
    } else if (kind === entryKinds.chance) this.drawFrom(payload as string)
    else this.heal()
  }

  /** Lets a fault strike now. */
  strike(fault: Fault): void {
    this.begin(kindNumbers.fault, hashText(fault.type), fault)
    this.injector.strike(fault)
  }

  host(id: string): Host {
    return this.hosts[this.indexes.get(id)!]!
  }

  get nodes(): readonly string[] {
    return this.world.nodes
  }

  locate(node: string): Location {
    return this.world.locate(this.host(node), node)
  }

  crash(host: Host, wiped: boolean): void {
    this.perils?.crashes(host, wiped)
    this.nodeEvents.crash(host, wiped)
  }

  upgrade(host: Host, spec: NodeSpec): void {
    this.nodeEvents.crash(host, false)
    host.upgrade(spec)
    this.observer.missed(host)
  }

  restart(host: Host): void {
    this.perils?.restarts(host)
    this.nodeEvents.boot(host, this.latest)
  }

  add(host: Host): boolean {
    if (host.isThere) return false
    this.nodeEvents.add(host, -1, this.latest)
    return true
  }

  remove(host: Host, keepsDisk: boolean): boolean {
    if (!host.isThere) return false
    this.nodeEvents.remove(host, keepsDisk, -1, this.latest)
    return true
  }

  resume(host: Host): void {
    host.paused = false
    this.work.changePace(host)
    this.nodeEvents.drain(host)
  }

  changePace(host: Host): void {
    this.work.changePace(host)
  }

  rearm(host: Host): void {
    this.nodeEvents.rearm(host)
  }

  cutInFlight(): void {
    this.inFlight.cut()
    this.traffic?.cut()
  }

  release(): void {
    this.inFlight.release()
  }

  endLater(delay: Micros, end: ActiveFault): void {
    this.list.schedule(this.list.now + delay, entryKinds.faultEnd, -1, end)
  }

  intrude(intrusion: Intrusion): boolean {
    return this.intruder.strike(intrusion)
  }

  struck(label: string): void {
    this.record.counters.fault(label)
    this.perils?.struck()
  }

  /** A node comes or goes as another one has asked. */
  private regroup(kind: number, entry: number): void {
    const { list, roster } = this
    const host = this.hosts[list.node(entry)]!
    const word = list.word(entry)
    const by = list.peer(entry)
    const cause = list.cause(entry)
    list.release(entry)
    if (kind === entryKinds.come) {
      if (roster.isAwaited(host.index, word)) this.nodeEvents.add(host, by, cause)
    } else if (host.isThere) this.nodeEvents.remove(host, word === 1, by, cause)
    else roster.leave(host, false)
  }

  /** Leaves to another seed what is left to chance from now on. */
  private drawFrom(seed: string): void {
    this.network.drawFrom(seed)
    this.connections.drawFrom(seed)
    for (const host of this.hosts) host.drawFrom(seed)
  }

  private heal(): void {
    this.begin(kindNumbers.heal, 0, null)
    this.hasHealed = true
    this.perils?.healed()
    this.observer.dropConditions()
    this.injector.heal()
    this.intruder.retire()
    this.observer.healed()
  }

  private begin(kind: number, word: number, detail: unknown): void {
    this.record.begin(kind, -1, -1, word, -1, detail)
    this.latest = this.record.current
  }
}
