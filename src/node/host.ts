import { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import { DiskImage } from '../storage/disk.ts'
import { LongLogs } from '../storage/long-logs.ts'
import { type Snapshot, snapshotOfFields } from '../storage/snapshot.ts'
import type { NodeClock } from './clock.ts'
import type { AnyMessage, Connection, NodeId, Synced } from './context.ts'
import type { NodeSpec } from './definition.ts'
import { HostContext } from './host-context.ts'
import type { News } from './news.ts'
import type { Place } from './place.ts'
import { ProgramRun } from './program.ts'
import { statuses } from './status.ts'
import { createState, type NodeInput, recoverState, step } from './step.ts'
import { readDurable, survivors } from './survivors.ts'
import { Timers } from './timers.ts'
import type { MessageHandler, MessageHandlers, Order, RunningNode, World } from './world.ts'

/** A type of message, and its number in this run: types are counted from 0 as they first occur. */
export interface NumberedType {
  readonly name: string
  readonly number: number
}

/** A node at run time: what it is, what it knows, and whether it runs. */
export class Host implements RunningNode {
  readonly id: NodeId
  readonly index: number
  readonly world: World
  readonly timers = new Timers()
  readonly disk: DiskImage
  ctx: HostContext
  spec: NodeSpec
  /** The world's, for all nodes of its kind. */
  handlers: MessageHandlers
  state: Record<string, unknown>
  /** Whether it is one of the cluster now, up or down. */
  isThere: boolean
  /** Those of the {@link statuses} that it has. */
  status: number = statuses.down
  private timesSlower = 1
  busyUntil: Micros = 0
  /** Counts crashes, so that what an earlier life left in the event queue is known. */
  incarnation = 0
  /** Says which of its changes are shown to properties; `null` while none are. */
  news: News | null = null
  clock: NodeClock | null = null
  program: ProgramRun | null = null
  /** The index of the node it last sent a message to. */
  addressee = 0
  /** The type of that message. */
  lastType: NumberedType | null = null
  /** Entries of the event list that wait until the node can handle them; `null` when none do. */
  backlog: number[] | null = null
  /**
   * The persistent fields as they would survive a crash, a snapshot; `null` when making them durable takes no time
   * and can't go wrong, and the fields themselves are as durable as it gets.
   */
  durable: Snapshot | null = null
  /** `null` until durability is tracked for a node that has `logs`. */
  private logs: LongLogs | null = null
  /** Whether handlers get proxies in place of its long logs. */
  private isIndirect = false

  constructor(world: World, id: NodeId, index: number, spec: NodeSpec, place: Place) {
    this.world = world
    this.id = id
    this.index = index
    this.spec = spec
    this.isThere = spec.isLater !== true
    this.handlers = world.handlersOf(spec)
    this.disk = new DiskImage(world, `disk/${id}`)
    this.state = createState(spec, id)
    this.ctx = new HostContext(world, id, index, place, spec.options)
    // Last, when it has all its fields: engines know for good what an object is that was complete when they first saw it.
    this.ctx.moveTo(this)
  }

  get up(): boolean {
    return (this.status & statuses.down) === 0
  }

  get paused(): boolean {
    return (this.status & statuses.paused) !== 0
  }

  set paused(paused: boolean) {
    this.mark(statuses.paused, paused)
  }

  /** How many times longer than usual its handling takes. */
  get slowdown(): number {
    return this.timesSlower
  }

  set slowdown(slowdown: number) {
    this.timesSlower = slowdown
    this.mark(statuses.slow, slowdown > 1)
  }

  get localNow(): Micros {
    return this.clock === null ? this.world.now : this.clock.read(this.world.now)
  }

  boot(): void {
    this.mark(statuses.down, false)
    this.ctx.enter(this.index, 0)
    const { run } = this.spec.definition
    if (run) {
      this.program = new ProgramRun(this)
      this.program.start(run)
    } else this.handle({ type: 'boot' })
  }

  /** Handles a message; false when nothing does. */
  deliver(from: number, type: NumberedType, message: AnyMessage, call: number): boolean {
    const { ctx } = this
    if (this.program !== null)
      return this.program.deliver(this.world.nodes[from]!, message, call, ctx.connection)
    if ((this.handlers[type.number] ?? this.findHandler(type)) === undefined) return false
    ctx.enter(from, call)
    this.handle({ type: 'message', name: type.name, message })
    return true
  }

  /** Handles a message that has come over a connection; false when nothing does. */
  deliverOver(
    connection: Connection,
    from: number,
    type: NumberedType,
    message: AnyMessage,
    call: number,
  ): boolean {
    return this.over(connection, () => this.deliver(from, type, message, call))
  }

  deliverCorrupted(from: number): void {
    this.ctx.enter(from, 0)
    this.handle({ type: 'corrupted' })
  }

  /** Runs the handler of a timer that is due. */
  timeout(id: number): void {
    const { ctx, timers } = this
    const name = timers.name(id)
    const key = timers.key(id)
    timers.release(id)
    if (this.program !== null) {
      this.program.timeout()
      return
    }
    ctx.enter(this.index, 0)
    this.handle({ type: 'timeout', name, key })
  }

  synced(completion: string, synced: Synced): void {
    if (this.program !== null) {
      this.program.synced(synced.ok)
      return
    }
    this.ctx.enter(this.index, 0)
    this.handle({ type: 'synced', completion, synced })
  }

  /** Work that it asked for is done. */
  worked({ message, from, call, connection }: Order): void {
    if (message === null) {
      this.program!.worked()
      return
    }
    this.ctx.enter(from, call)
    this.over(connection, () => this.handle({ type: 'message', name: message.type, message }))
  }

  /** Volatile state and timers are gone; what is left is what a restart begins with. */
  crash(): void {
    this.stop()
    this.disk.crash()
    this.state = this.revived(this.spec)
  }

  /** Everything is gone, the disk too. */
  wipe(): void {
    this.stop()
    this.disk.wipe()
    this.state = createState(this.spec, this.id)
    this.spec.definition.wiped?.(this.state)
    if (this.durable !== null) this.durable = this.persistentFields()
  }

  /** Is taken away as it is. */
  leave(): void {
    this.stop()
    this.isThere = false
  }

  /** Will come back as another version of its definition, over what its disk kept. */
  upgrade(spec: NodeSpec): void {
    this.state = this.revived(spec)
    this.spec = spec
    this.handlers = this.world.handlersOf(spec)
    this.ctx.options = spec.options
  }

  /** From now on durability is tracked apart from the state. */
  trackDurability(): void {
    this.durable ??= this.persistentFields()
    this.mark(statuses.tracksDurability, true)
  }

  /** A snapshot of the persistent fields as they are now: what is durable, if nothing was written since. */
  persistentFields(): Snapshot {
    const { logs, run } = this.spec.definition
    // A program may hold a log in a variable, and write to it past the proxy.
    if (logs.length === 0 || run) return this.snapshot()
    this.logs ??= new LongLogs()
    const written = this.logs.reading(this.state, logs, () => this.snapshot())
    this.isIndirect = this.logs.areWatched
    return written
  }

  private snapshot(): Snapshot {
    const { definition, options } = this.spec
    const state = definition.holding === null ? this.state : definition.holding.shed(this.state, options)
    return snapshotOfFields(state, this.persistent, definition.entries, this.durable, definition.logs)
  }

  /** Whether what comes now has to wait. Behind a backlog everything does, lest what comes as the node gets ready overtake it. */
  mustWait(): boolean {
    if (this.status === 0) return false
    this.mark(statuses.perhapsBusy, this.busyUntil > this.world.now)
    return (this.status & (statuses.paused | statuses.perhapsBusy | statuses.backlogged)) !== 0
  }

  /** Has an entry wait until the node can handle it. */
  putOff(entry: number): void {
    if (this.backlog === null) this.backlog = [entry]
    else this.backlog.push(entry)
    this.mark(statuses.backlogged, true)
  }

  /** Has the first entry that waits do so no longer; −1 when none does. */
  takeUp(): number {
    const entry = this.backlog?.shift() ?? -1
    if (this.backlog?.length === 0) this.backlog = null
    this.mark(statuses.backlogged, this.backlog !== null)
    return entry
  }

  /** Goes on with the state, the context and the program of a node that has lived the same life. */
  adopt(other: Host): void {
    this.state = other.state
    this.ctx = other.ctx
    this.ctx.moveTo(this)
    this.program = other.program
    this.program?.moveTo(this)
  }

  /** Has the node and its disk draw from another seed from now on. */
  drawFrom(seed: string): void {
    this.ctx.stream = new Random(`${seed}/node/${this.id}`)
    this.disk.drawFrom(new Random(`${seed}/disk/${this.id}`))
    this.program?.tape?.inputs.push({ type: 'chance', now: this.localNow, seed })
  }

  /** Holds the node up: it handles nothing, and what it sends does not leave, until then. */
  occupy(time: Micros): void {
    const { now } = this.world
    this.busyUntil = (this.busyUntil > now ? this.busyUntil : now) + time
    if (time > 0) this.mark(statuses.perhapsBusy, true)
  }

  private mark(status: number, isSo: boolean): void {
    this.status = isSo ? this.status | status : this.status & ~status
  }

  /** Has a handler answer over a connection. */
  private over<Result>(connection: Connection, handle: () => Result): Result {
    this.ctx.connection = connection
    try {
      return handle()
    } finally {
      this.ctx.connection = ''
    }
  }

  private findHandler({ name, number }: NumberedType): MessageHandler | undefined {
    // Filled without gaps, so that it stays a plain array.
    while (this.handlers.length < number) this.handlers.push(undefined)
    const handler = this.spec.definition.on.get(name)
    this.handlers[number] = handler
    return handler
  }

  private handle(input: NodeInput): void {
    if (this.isIndirect === true) this.handleWithLogs(input)
    else step(this.spec.definition, this.state, input, this.ctx)
  }

  private handleWithLogs(input: NodeInput): void {
    this.logs!.writing(this.state, () => step(this.spec.definition, this.state, input, this.ctx))
  }

  private stop(): void {
    this.mark(statuses.down, true)
    this.mark(statuses.paused | statuses.perhapsBusy | statuses.backlogged, false)
    this.program = null
    this.incarnation++
    this.busyUntil = 0
    this.backlog = null
    this.timers.clear()
  }

  private get persistent(): readonly string[] {
    return this.spec.definition.persistent(this.spec.options)
  }

  private revived(spec: NodeSpec): Record<string, unknown> {
    const { state: before, durable } = this
    const kept = durable === null ? survivors(this.spec, before) : readDurable(durable, this.id)
    return recoverState(spec, this.id, kept)
  }
}
