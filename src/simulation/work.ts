import type { Bytes } from '../kernel/bytes.ts'
import type { Micros } from '../kernel/time.ts'
import type { AnyMessage, NodeId } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import { type Machine, machinesOf } from '../node/machine.ts'
import type { Load, Pool } from '../node/work.ts'
import type { Order, Workers } from '../node/world.ts'
import { type EventList, entryKinds, type PendingSync } from './event-list.ts'
import type { RunRecord } from './run-record.ts'
import type { Scenario } from './scenario.ts'

/** A piece of work, from when it was asked for until it is done. */
export class Piece {
  readonly workload: Workload
  readonly order: Order
  /** The journal's entry of the event that asked for it. */
  readonly cause: number
  /** Counts the pieces of the run. */
  readonly number: number
  /** How long it takes yet, µs, while its node is not slow. */
  left: number
  /** When it will be done if nothing changes; `null` while nobody is at it. */
  due: Micros | null = null
  /** The fsync that it writes for. */
  sync: PendingSync | null = null

  constructor(workload: Workload, order: Order, cause: number, number: number, left: number) {
    this.workload = workload
    this.order = order
    this.cause = cause
    this.number = number
    this.left = left
  }
}

/** The work of a node in one of its lives, for the cores of its machine or for the disk. */
class Workload {
  readonly host: Host
  readonly station: Station
  readonly pool: Pool
  readonly running: Piece[] = []
  readonly waiting: Piece[] = []
  /** By what the times of its running pieces were multiplied. */
  slowdown: number
  /** How long pieces have waited and run since the last reading, each for itself, µs; where that is measured. */
  waited = 0
  ran = 0

  constructor(host: Host, station: Station) {
    const { definition, options } = host.spec
    this.host = host
    this.station = station
    this.pool = station.isDisk ? noBounds : definition.pool(options)
    this.slowdown = host.slowdown
  }

  /** The piece that could begin next; `undefined` when there is none, or the node has no free slot. */
  get next(): Piece | undefined {
    return this.host.paused || this.running.length >= this.slots ? undefined : this.waiting[0]
  }

  /** How many pieces it does at once. */
  get slots(): number {
    return this.pool.slots ?? this.station.servers ?? 1
  }
}

const noBounds: Pool = { slots: Number.POSITIVE_INFINITY }

/** The cores of one machine, or its disk, and who has work for them. */
interface Station {
  readonly isDisk: boolean
  /** How many pieces are done at once; `null` for as many as nodes have slots. */
  readonly servers: number | null
  /** How many µs a unit of work takes: a µs of a core, or a byte. */
  readonly pace: number
  readonly workloads: Workload[]
  /** Until when it is counted how long pieces waited and ran, µs. */
  countedTo: Micros
}

/**
 * The work that nodes have asked for: done by the cores and disks of their machines, first come, first served; only where
 * a node has no free slot do others pass it.
 */
export class Work implements Workers {
  private readonly list: EventList
  private readonly record: RunRecord
  /** By the indexes of their nodes, once these have asked for work. */
  private readonly ofCores: (Workload | null)[] = []
  private readonly ofDisks: (Workload | null)[] = []
  private machines: readonly Machine[] | null = null
  private pieces = 0
  private readonly nodes: readonly NodeId[]
  private readonly scenario: Scenario
  /** Whether any disk takes time for what it writes. */
  private readonly hasDisks: boolean
  private isMeasured = false

  constructor(list: EventList, record: RunRecord, nodes: readonly NodeId[], scenario: Scenario) {
    this.list = list
    this.record = record
    this.nodes = nodes
    this.scenario = scenario
    const { hardware, machines } = scenario
    this.hasDisks = [hardware, ...Object.values(machines)].some(({ disk }) => disk !== undefined)
  }

  /** Counts from now on how long pieces wait and run. */
  measure(): void {
    this.isMeasured = true
  }

  /** How long pieces of a node's waited and how long its slots were busy since the last reading, µs. */
  reading({ index }: Host): { waiting: Micros; busy: number } {
    const workload = this.ofCores[index]
    if (workload == null) return { waiting: 0, busy: 0 }
    this.count(workload.station)
    const { waited, ran, slots, station } = workload
    workload.waited = 0
    workload.ran = 0
    return { waiting: waited, busy: ran / Math.min(slots, station.servers ?? slots) }
  }

  take(host: Host, order: Order): boolean {
    const { waiting, pool } = this.add(host, order).workload
    if (waiting.length <= (pool.queue ?? Number.POSITIVE_INFINITY)) return true
    waiting.pop()
    return false
  }

  /** Writes so many bytes for an fsync; false when the node's disk takes no time for them. */
  write(host: Host, bytes: Bytes, sync: PendingSync): boolean {
    if (!this.hasDisks) return false
    this.add(host, { cost: { disk: bytes }, message: null, from: host.index, call: 0, connection: '' }).sync =
      sync
    return true
  }

  load({ index }: Host): Load {
    const workload = this.ofCores[index]
    return { running: workload?.running.length ?? 0, waiting: workload?.waiting.length ?? 0 }
  }

  cancel(host: Host, isUnwanted: (message: AnyMessage) => boolean): number {
    const isOff = ({ order }: Piece) => order.message !== null && isUnwanted(order.message)
    let count = 0
    for (const { running, waiting, station } of this.workloadsOf(host)) {
      this.count(station)
      count += takeAway(waiting, isOff) + takeAway(running, isOff)
      this.serve(station)
    }
    return count
  }

  /** Whether a piece is done that is due now, if it still is, and its node waits for it; its core begins with the next. */
  isDone(piece: Piece): boolean {
    const { workload, sync, cause } = piece
    const { now } = this.list
    if (piece.due !== now) return false
    this.count(workload.station)
    takeAway(workload.running, (other) => other === piece)
    this.serve(workload.station)
    if (sync === null) return true
    const { index, incarnation } = workload.host
    this.list.schedule(now + this.scenario.storage.fsync, entryKinds.synced, index, sync, incarnation, cause)
    return false
  }

  /** The node has become slower or faster, stands still or goes on. */
  changePace(host: Host): void {
    for (const workload of this.workloadsOf(host)) {
      const { running, slowdown, station } = workload
      this.count(station)
      for (const piece of running) if (piece.due !== null) piece.left = (piece.due - this.list.now) / slowdown
      workload.slowdown = host.slowdown
      for (const piece of running) this.time(piece)
      this.serve(station)
    }
  }

  /** The node has crashed, and its work with it. */
  end(host: Host): void {
    for (const workload of this.workloadsOf(host)) {
      const { running, station } = workload
      this.count(station)
      takeAway(running, () => true)
      station.workloads.splice(station.workloads.indexOf(workload), 1)
      this.serve(station)
    }
    for (const workloads of [this.ofCores, this.ofDisks])
      if (host.index < workloads.length) workloads[host.index] = null
  }

  private add(host: Host, order: Order): Piece {
    const { cost } = order
    const isDisk = typeof cost !== 'number'
    const workload = (isDisk ? this.ofDisks : this.ofCores)[host.index] ?? this.open(host, isDisk)
    const { waiting, station } = workload
    this.count(station)
    const amount = isDisk ? cost.disk : cost
    const piece = new Piece(workload, order, this.record.current, this.pieces++, amount * station.pace)
    waiting.push(piece)
    this.serve(station)
    return piece
  }

  private workloadsOf({ index }: Host): Workload[] {
    return [this.ofCores[index], this.ofDisks[index]].filter((workload) => workload != null)
  }

  private open(host: Host, isDisk: boolean): Workload {
    this.machines ??= machinesOf(this.nodes, this.scenario.machines)
    const machine = this.machines[host.index]!
    const workloads = isDisk ? this.ofDisks : this.ofCores
    const neighbour = machine.nodes.map((index) => workloads[index]).find((workload) => workload)
    const workload = new Workload(host, neighbour?.station ?? this.stationOf(machine, isDisk))
    workload.station.workloads.push(workload)
    while (workloads.length < host.index) workloads.push(null)
    workloads[host.index] = workload
    return workload
  }

  private stationOf({ options }: Machine, isDisk: boolean): Station {
    const { cores = null, disk = Number.POSITIVE_INFINITY } = { ...this.scenario.hardware, ...options }
    return {
      isDisk,
      servers: isDisk ? 1 : cores,
      pace: isDisk ? 1_000_000 / disk : 1,
      workloads: [],
      countedTo: this.list.now,
    }
  }

  /** Counts how long pieces have waited and run since it was last done: before there are others. */
  private count(station: Station): void {
    if (!this.isMeasured) return
    const { now } = this.list
    const time = now - station.countedTo
    station.countedTo = now
    for (const workload of station.workloads) {
      workload.waited += time * workload.waiting.length
      workload.ran += time * workload.running.length
    }
  }

  /** Has who is free begin with what waits. */
  private serve({ servers, workloads }: Station): void {
    let free = servers ?? Number.POSITIVE_INFINITY
    for (const { running } of workloads) free -= running.length
    for (; free > 0; free--) {
      const workload = firstInLine(workloads)
      if (workload === null) return
      const piece = workload.waiting.shift()!
      workload.running.push(piece)
      this.time(piece)
    }
  }

  /** Finds out when a piece will be done that has begun. */
  private time(piece: Piece): void {
    const { paused, slowdown, index } = piece.workload.host
    piece.due = paused ? null : this.list.now + Math.round(piece.left * slowdown)
    if (piece.due !== null) this.list.schedule(piece.due, entryKinds.worked, index, piece, 0, piece.cause)
  }
}

/** Who has asked first of those whose next piece could begin. */
function firstInLine(workloads: readonly Workload[]): Workload | null {
  let first: Workload | null = null
  let least = Number.POSITIVE_INFINITY
  for (const workload of workloads) {
    const number = workload.next?.number ?? least
    if (number >= least) continue
    first = workload
    least = number
  }
  return first
}

/** Takes pieces out of a list, so that nobody is at them any more; how many there were. */
function takeAway(pieces: Piece[], isOff: (piece: Piece) => boolean): number {
  const before = pieces.length
  for (let at = before - 1; at >= 0; at--) if (isOff(pieces[at]!)) pieces.splice(at, 1)[0]!.due = null
  return before - pieces.length
}
