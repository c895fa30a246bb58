import type { Micros } from '../../kernel/time.ts'
import { assignFairRates, type Flow, Pipe } from '../../network/fair-shares.ts'
import type { Network } from '../../network/network.ts'
import type { AnyMessage, Connection } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { assignMachines, type Machine } from '../../node/machine.ts'
import { getMessageSize } from '../../node/sizes.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { LossReason } from '../recording/statistics.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { ConnectionEnd, SegmentPayload } from './connection-end.ts'
import type { MessageType } from './message-types.ts'
import type { OutgoingMessage } from './outgoing-message.ts'

/** A message that is being transferred, or is queued for transfer. */
interface Transfer {
  /** In bytes. */
  readonly size: number
  readonly type: MessageType
  readonly message: AnyMessage
  /** A request's id, its negation for the reply, or 0. */
  readonly call: number
  /** The index, in the recorded trace, of the event that sent it. */
  readonly cause: number
  /** When a connectionless message was queued, in µs. */
  readonly queuedAt?: Micros
}

/**
 * The FIFO queue of transfers from one node to another, either on one connection or connectionless.
 */
class Stream implements Flow {
  readonly from: number
  readonly to: number
  /** The bandwidth-limited interfaces and uplinks on its path. */
  readonly pipes: readonly Pipe[]
  /** The sending end, if this is a connection. */
  readonly end: ConnectionEnd | null
  readonly transfers: Transfer[] = []
  /** How many bytes of the first transfer are left. */
  bytesLeft = 0
  /** Its current share of the bandwidth, in bytes per µs. */
  rate = 0

  constructor(from: number, to: number, pipes: readonly Pipe[], end: ConnectionEnd | null) {
    this.from = from
    this.to = to
    this.pipes = pipes
    this.end = end
  }
}

/** Receives messages whose transfer has ended. */
interface TransferSink {
  sendOnLink(from: number, to: number, type: MessageType, message: AnyMessage, call: number): void
  /** Called when a connection's transfer ends. `bytesLeft` is 0 unless it was interrupted. */
  onTransferEnd(end: ConnectionEnd, bytesLeft: number): void
}

/** Transfers that would finish within this many µs count as finished, to absorb rounding errors. */
const timeTolerance = 0.001

/**
 * Models the shared bandwidth of network interfaces and rack uplinks. Transfers are fluid flows
 * with max-min fair rates, which are recomputed whenever one starts or ends.
 */
export class Traffic {
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly network: Network
  private readonly sink: TransferSink
  private readonly instances: readonly NodeInstance[]
  private readonly scenario: Scenario
  private readonly machines: readonly Machine[]
  private readonly pipes = new Map<string, Pipe>()
  private readonly streams = new Map<string, Stream>()
  /** When the rates were last computed, in µs. */
  private lastUpdateAt: Micros = 0
  private nextUpdateAt: Micros | null = null
  /** Bytes sent between racks up to the last update, plus those of streams dropped since. */
  private crossRackBytes = 0

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    network: Network,
    sink: TransferSink,
    instances: readonly NodeInstance[],
    scenario: Scenario,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.network = network
    this.sink = sink
    this.instances = instances
    this.scenario = scenario
    this.machines = assignMachines(
      instances.map(({ id }) => id),
      scenario.machines,
    )
  }

  /** Whether a scenario limits the bandwidth of network interfaces (`card`) or rack uplinks. */
  static isEnabled({ hardware, machines }: Scenario): boolean {
    const { card, uplink } = hardware
    return (
      (card ?? uplink) !== undefined ||
      Object.values(machines).some((machine) => machine.card !== undefined)
    )
  }

  /** Queues a connectionless message, which enters its link once transferred. */
  enqueue(from: number, to: number, type: MessageType, message: AnyMessage, call: number): void {
    const key = `${from}>${to}`
    const existing = this.streams.get(key)
    const pipes = existing?.pipes ?? this.pipesBetween(from, to)
    if (pipes.length === 0 || this.network.isBlocked(from, to)) {
      this.sink.sendOnLink(from, to, type, message, call)
      return
    }
    const size = getMessageSize(this.instances[from]!.spec, message)
    const cause = this.recorder.currentEntry
    const transfer: Transfer = { size, type, message, call, cause, queuedAt: this.eventList.now }
    if (existing !== undefined) {
      existing.transfers.push(transfer)
      return
    }
    this.startStream(key, new Stream(from, to, pipes, null), transfer)
  }

  /**
   * Starts transferring a connection's next segment. Returns false if its path has no bandwidth
   * limit.
   */
  enqueueSegment(
    end: ConnectionEnd,
    { type, message, call, cause }: SegmentPayload,
    bytesLeft: number,
  ): boolean {
    const from = end.instance.index
    const to = end.peer.instance.index
    const pipes = this.pipesBetween(from, to)
    if (pipes.length === 0) return false
    const transfer: Transfer = { size: bytesLeft, type, message, call, cause }
    this.startStream(`${from}>${to}~${end.sequence}`, new Stream(from, to, pipes, end), transfer)
    return true
  }

  /** Passes on the completed transfers and recomputes the remaining rates. */
  advance(): void {
    const { now } = this.eventList
    if (this.nextUpdateAt !== now) return
    this.nextUpdateAt = null
    const completed: [Stream, Transfer][] = []
    for (const [key, stream] of this.streams) {
      const { transfers, rate } = stream
      stream.bytesLeft -= rate * (now - this.lastUpdateAt)
      this.crossRackBytes += this.crossRackBytesSinceUpdate(stream)
      while (transfers.length > 0 && stream.bytesLeft <= rate * timeTolerance) {
        completed.push([stream, transfers.shift()!])
        // The next transfer gets the unused fraction of the last µs.
        stream.bytesLeft += transfers[0]?.size ?? 0
      }
      if (transfers.length > 0) continue
      this.streams.delete(key)
      // Subtract the overshoot of the last µs.
      if (this.isBetweenRacks(stream)) this.crossRackBytes += stream.bytesLeft
    }
    this.lastUpdateAt = now
    this.updateRates()
    for (const [{ from, to, end }, { type, message, call, cause }] of completed) {
      this.recorder.currentEntry = cause
      if (end === null) this.sink.sendOnLink(from, to, type, message, call)
      else this.sink.onTransferEnd(end, 0)
    }
  }

  /** Drops the outgoing transfers of a node that has crashed. */
  abortTransfersFrom({ index }: NodeInstance): void {
    this.dropStreams('crashed before sending', ({ from }) => from === index)
  }

  /** Drops the transfers on links that are now cut. */
  dropCutTransfers(): void {
    if (this.network.cutsInFlight)
      this.dropStreams('cut in flight', ({ from, to }) => this.network.isBlocked(from, to))
  }

  /** Whether a message of a connection is being transferred, in either direction. */
  isTransferring(connection: Connection): boolean {
    return [...this.streams.values()].some(({ end }) => end?.connection === connection)
  }

  /** Whether a connectionless message has yet to be transferred in full. */
  isQueued({ from, to, type, departsAt }: OutgoingMessage): boolean {
    const transfers = this.streams.get(`${from}>${to}`)?.transfers ?? []
    return transfers.some((it) => it.queuedAt === departsAt && it.type.name === type)
  }

  /** Lists the types of the connectionless messages still being transferred. */
  listInFlightTypes(): MessageType[] {
    const streams = [...this.streams.values()].filter(({ end }) => end === null)
    return streams.flatMap(({ transfers }) => transfers.map(({ type }) => type))
  }

  /** How many bytes have gone from one rack to another so far. */
  get uplinkBytes(): number {
    return Math.round(
      [...this.streams.values()].reduce(
        (sum, stream) => sum + this.crossRackBytesSinceUpdate(stream),
        this.crossRackBytes,
      ),
    )
  }

  private crossRackBytesSinceUpdate(stream: Stream): number {
    return this.isBetweenRacks(stream) ? stream.rate * (this.eventList.now - this.lastUpdateAt) : 0
  }

  private isBetweenRacks({ from, to }: Stream): boolean {
    return this.machines[from]!.options.rack !== this.machines[to]!.options.rack
  }

  private startStream(key: string, stream: Stream, transfer: Transfer): void {
    stream.transfers.push(transfer)
    stream.bytesLeft = transfer.size
    this.streams.set(key, stream)
    this.scheduleAdvance(this.eventList.now)
  }

  /** Drops the matching streams. For a connection, the transport decides whether to retransmit. */
  private dropStreams(reason: LossReason, isLost: (stream: Stream) => boolean): void {
    const lost = [...this.streams].filter(([, stream]) => isLost(stream))
    if (lost.length === 0) return
    const elapsed = this.eventList.now - this.lastUpdateAt
    for (const [key, stream] of lost) {
      const { from, to, end, transfers, bytesLeft, rate } = stream
      this.crossRackBytes += this.crossRackBytesSinceUpdate(stream)
      this.streams.delete(key)
      if (end !== null) this.sink.onTransferEnd(end, Math.max(0, bytesLeft - rate * elapsed))
      else
        for (const { type, message, cause } of transfers)
          this.recorder.recordLoss(type, reason, from, to, message, cause)
    }
    this.scheduleAdvance(this.eventList.now)
  }

  private updateRates(): void {
    if (this.streams.size === 0) return
    assignFairRates(this.streams.values())
    let soonest = Infinity
    for (const { bytesLeft, rate } of this.streams.values())
      soonest = Math.min(soonest, bytesLeft / rate)
    this.scheduleAdvance(this.lastUpdateAt + Math.max(0, Math.ceil(soonest - timeTolerance)))
  }

  private scheduleAdvance(nextUpdateAt: Micros): void {
    if (nextUpdateAt !== this.nextUpdateAt)
      this.eventList.schedule(nextUpdateAt, entryKinds.transferDone, -1, null)
    this.nextUpdateAt = nextUpdateAt
  }

  /** Lists the pipes on the path: none within a machine, and uplinks only between racks. */
  private pipesBetween(from: number, to: number): Pipe[] {
    const a = this.machines[from]!
    const b = this.machines[to]!
    if (a === b) return []
    const { card, uplink } = this.scenario.hardware
    const isSameRack = a.options.rack === b.options.rack
    return [
      this.getPipe(`from machine ${a.name}`, a.options.card ?? card),
      this.getPipe(
        `from rack ${a.options.rack}`,
        isSameRack || a.options.rack === undefined ? undefined : uplink,
      ),
      this.getPipe(
        `to rack ${b.options.rack}`,
        isSameRack || b.options.rack === undefined ? undefined : uplink,
      ),
      this.getPipe(`to machine ${b.name}`, b.options.card ?? card),
    ].filter((pipe) => pipe !== null)
  }

  private getPipe(name: string, bytesPerSecond: number | undefined): Pipe | null {
    if (bytesPerSecond === undefined) return null
    const pipe = this.pipes.get(name) ?? new Pipe(bytesPerSecond)
    this.pipes.set(name, pipe)
    return pipe
  }
}
