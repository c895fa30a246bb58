import { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import { DiskImage } from '../../storage/disk.ts'
import { type Snapshot, snapshotFields } from '../../storage/snapshot.ts'
import type { AnyMessage, Connection, NodeId, Synced } from '../context.ts'
import type { NodeSpec } from '../definition.ts'
import { GeneratorRun, wakeUpTimer } from '../generator/generator-run.ts'
import type {
  MessageHandler,
  MessageHandlers,
  NodeEnvironment,
  RunningNode,
  WorkItem,
} from '../node-environment.ts'
import { getPersistentState, readDurable } from '../persistent-state.ts'
import type { RuntimeEffect } from '../runtime-fault-kinds.ts'
import { createState, type NodeInput, recoverState, step } from '../step.ts'
import { ChangeTracking } from './change-tracking.ts'
import type { NodeClock } from './clock.ts'
import type { ClusterView } from './cluster-view.ts'
import type { DirtyTracker } from './dirty-tracker.ts'
import { InstanceContext } from './instance-context.ts'
import { statusBits } from './status.ts'
import { Timers } from './timers.ts'

/** A message type and its number. Types are numbered from 0 in order of first use in a run. */
export interface NumberedType {
  readonly name: string
  readonly number: number
}

/** A node at run time: its definition, state, status, timers and disk. */
export class NodeInstance implements RunningNode {
  readonly id: NodeId
  readonly index: number
  readonly environment: NodeEnvironment
  readonly timers = new Timers()
  readonly disk: DiskImage
  ctx: InstanceContext
  spec: NodeSpec
  /** Shared by all nodes of its kind. */
  handlers: MessageHandlers
  state: Record<string, unknown>
  /** Whether it is currently part of the cluster, up or down. */
  isMember: boolean
  /** False once it has a permanent fault. */
  isHealthy = true
  /** A bitmask of {@link statusBits}. */
  status: number = statusBits.down
  private slowdownFactor = 1
  busyUntil: Micros = 0
  /** Incremented on each crash, so that events queued by earlier incarnations can be discarded. */
  incarnation = 0
  /** Detects state changes that properties must see; `null` if no property observes this node. */
  dirtyTracker: DirtyTracker | null = null
  clock: NodeClock | null = null
  /** The active faults of the emulated Node.js runtime; `null` if there are none. */
  runtimeFaults: readonly RuntimeEffect[] | null = null
  /** Set from the SIGTERM of a `deploy` until the node stops. Its process calls it as it exits. */
  onExit: (() => void) | null = null
  /** The running generator of a node written as a generator function; otherwise `null`. */
  generator: GeneratorRun | null = null
  /** The index of the node it last sent a message to. */
  lastRecipient = 0
  /** The type of that message. */
  lastType: NumberedType | null = null
  /** Event queue entries that wait until the node is ready; `null` if there are none. */
  backlog: number[] | null = null
  /**
   * A snapshot of the persistent fields as they would survive a crash. `null` if persisting is
   * instant and cannot fail, in which case the live fields are used.
   */
  durableSnapshot: Snapshot | null = null
  /** Writes of persistent fields that have started, and whose completion has not been handled. */
  pendingWriteCount = 0
  /** The contents of the latest of those writes. */
  pendingSnapshot: Snapshot | null = null
  /** Tracks writes to its long arrays and records; `null` until snapshots or properties need it. */
  tracking: ChangeTracking | null = null

  constructor(
    environment: NodeEnvironment,
    id: NodeId,
    index: number,
    spec: NodeSpec,
    view: ClusterView,
  ) {
    this.environment = environment
    this.id = id
    this.index = index
    this.spec = spec
    this.isMember = spec.isLater !== true
    this.handlers = environment.getHandlers(spec)
    this.disk = new DiskImage(environment, `disk/${id}`)
    this.state = createState(spec, id)
    this.ctx = new InstanceContext(environment, id, index, view, spec.options)
    // Attach last: V8 optimizes better if an object has all its fields before it is first stored.
    this.ctx.attach(this)
    spec.definition.database?.attach(this)
  }

  get up(): boolean {
    return (this.status & statusBits.down) === 0
  }

  /** Whether a `deploy` is waiting for its process to exit. */
  get isTerminating(): boolean {
    return this.onExit !== null
  }

  get paused(): boolean {
    return (this.status & statusBits.paused) !== 0
  }

  set paused(paused: boolean) {
    this.setStatus(statusBits.paused, paused)
  }

  /** The factor by which its processing time is multiplied. */
  get slowdown(): number {
    return this.slowdownFactor
  }

  set slowdown(slowdown: number) {
    this.slowdownFactor = slowdown
    this.setStatus(statusBits.slow, slowdown > 1)
  }

  get localNow(): Micros {
    return this.clock === null ? this.environment.now : this.clock.read(this.environment.now)
  }

  boot(): void {
    this.setStatus(statusBits.down, false)
    this.ctx.beginEvent(this.index, 0)
    const { run } = this.spec.definition
    if (run) {
      this.generator = new GeneratorRun(this)
      this.generator.start(
        run,
        this.durableSnapshot === null ? [] : this.getTracking().prepareGenerator(),
      )
    } else this.handle({ type: 'boot' })
  }

  /**
   * Handles a message. Returns false if there is no handler. `call` is a request's id, its negation
   * for the reply, or 0.
   */
  deliver(from: number, type: NumberedType, message: AnyMessage, call: number): boolean {
    const { ctx } = this
    if (this.generator !== null)
      return this.generator.deliver(this.environment.nodes[from]!, message, call, ctx.connection)
    if ((this.handlers[type.number] ?? this.findHandler(type)) === undefined) return false
    ctx.beginEvent(from, call)
    this.handle({ type: 'message', name: type.name, message })
    return true
  }

  /** Handles a message from a connection. Returns false if there is no handler. */
  deliverOver(
    connection: Connection,
    from: number,
    type: NumberedType,
    message: AnyMessage,
    call: number,
  ): boolean {
    return this.withConnection(connection, () => this.deliver(from, type, message, call))
  }

  deliverCorrupted(from: number): void {
    this.ctx.beginEvent(from, 0)
    this.handle({ type: 'corrupted' })
  }

  /** Runs the handler of a timer that is due. */
  fireTimer(id: number): void {
    const { ctx, timers } = this
    const name = timers.getName(id)
    const key = timers.getKey(id)
    timers.release(id)
    // A timer of `ctx.after` that would cut a wait short is refused below, as one without a handler.
    if (this.generator !== null && (name === wakeUpTimer || !this.generator.hasDeadline)) {
      this.generator.fireTimer()
      return
    }
    ctx.beginEvent(this.index, 0)
    this.handle({ type: 'timeout', name, key })
  }

  completeFsync(completion: string, synced: Synced): void {
    if (this.generator !== null) {
      this.generator.completeFsync(synced.ok)
      return
    }
    this.ctx.beginEvent(this.index, 0)
    this.handle({ type: 'synced', completion, synced })
  }

  /** Handles the completion of a work item. */
  completeWork({ message, from, call, connection }: WorkItem): void {
    if (message === null) {
      this.generator!.completeWork()
      return
    }
    this.ctx.beginEvent(from, call)
    this.withConnection(connection, () =>
      this.handle({ type: 'message', name: message.type, message }),
    )
  }

  /** Discards volatile state and timers, and prepares the state for a restart. */
  crash(losesUnsynced = false): void {
    this.stop()
    this.disk.crash(losesUnsynced)
    this.state = this.createRecoveredState(this.spec)
  }

  /** Like `crash`, but unsynced writes stay in the page cache. */
  kill(): void {
    if (this.busyUntil > this.environment.now) this.disk.mounted?.kill()
    this.stop()
    this.state = this.createRecoveredState(this.spec)
  }

  /** Like `crash`, but also erases the disk. */
  wipe(): void {
    this.stop()
    this.disk.wipe()
    this.state = createState(this.spec, this.id)
    // Lets the definition remove on-disk data from the initial state.
    this.spec.definition.wiped?.(this.state)
    if (this.durableSnapshot !== null) this.durableSnapshot = this.snapshotPersistent()
  }

  /** Stops the node and removes it from the cluster, leaving its state unchanged. */
  leave(): void {
    this.stop()
    this.isMember = false
  }

  /** Switches to another version of the definition, keeping the persistent state. */
  upgrade(spec: NodeSpec): void {
    this.state = this.createRecoveredState(spec)
    this.spec = spec
    this.handlers = this.environment.getHandlers(spec)
    this.ctx.options = spec.options
  }

  /** Starts tracking durable state separately from live state. */
  trackDurability(): void {
    this.durableSnapshot ??= this.snapshotPersistent()
    this.setStatus(statusBits.tracksDurability, true)
  }

  /** Asks for the writes to its long collections to be tracked, for the benefit of properties. */
  trackChanges(): void {
    const tracking = this.getTracking()
    tracking.requestStateTracking()
    this.setStatus(statusBits.tracksChanges, tracking.tracksState)
  }

  /** Takes a snapshot of the current persistent fields. */
  snapshotPersistent(): Snapshot {
    const { definition, options } = this.spec
    const { entries, logs, holding } = definition
    const versions = this.getTracking().getVersions()
    // `holding.shed` drops the volatile fields of nested protocols.
    const state = holding === null ? this.state : holding.shed(this.state, options)
    return snapshotFields(state, this.persistent, entries, this.durableSnapshot, logs, versions)
  }

  /**
   * Whether a new event must be queued: the node is paused or busy, or has a backlog whose order
   * must be preserved.
   */
  mustWait(): boolean {
    if (this.status === 0) return false
    this.setStatus(statusBits.mayBeBusy, this.busyUntil > this.environment.now)
    return (this.status & (statusBits.paused | statusBits.mayBeBusy | statusBits.backlogged)) !== 0
  }

  pushBacklog(entry: number): void {
    if (this.backlog === null) this.backlog = [entry]
    else this.backlog.push(entry)
    this.setStatus(statusBits.backlogged, true)
  }

  /** Moves the matching entries to the front of the backlog. They keep their order. */
  moveUpInBacklog(isUrgent: (entry: number) => boolean): void {
    this.backlog?.sort((a, b) => Number(isUrgent(b)) - Number(isUrgent(a)))
  }

  /** Removes and returns the oldest backlog entry; −1 if there is none. */
  shiftBacklog(): number {
    const entry = this.backlog?.shift() ?? -1
    if (this.backlog?.length === 0) this.backlog = null
    this.setStatus(statusBits.backlogged, this.backlog !== null)
    return entry
  }

  /**
   * Takes over the state, context and generator of an instance that has replayed the same inputs.
   */
  adopt(other: NodeInstance): void {
    this.state = other.state
    this.ctx = other.ctx
    this.ctx.attach(this)
    this.generator = other.generator
    this.generator?.attach(this)
  }

  /** Switches the node and its disk to the random streams of another seed. */
  reseed(seed: string): void {
    this.ctx.stream = new Random(`${seed}/node/${this.id}`)
    this.disk.setRandom(new Random(`${seed}/disk/${this.id}`))
    // Record the switch (`chance`) among the generator's inputs (`tape`), so that a replay repeats
    // it.
    this.generator?.tape?.inputs.push({ type: 'chance', now: this.localNow, seed })
  }

  /**
   * Keeps the node busy for `time` µs more, during which it handles no events and its messages do
   * not leave.
   */
  occupy(time: Micros): void {
    const { now } = this.environment
    this.busyUntil = Math.max(this.busyUntil, now) + time
    if (time > 0) this.setStatus(statusBits.mayBeBusy, true)
  }

  private setStatus(status: number, isSet: boolean): void {
    this.status = isSet ? this.status | status : this.status & ~status
  }

  /** Runs `handle` with `ctx.connection` set. */
  private withConnection<Result>(connection: Connection, handle: () => Result): Result {
    this.ctx.connection = connection
    try {
      return handle()
    } finally {
      this.ctx.connection = ''
    }
  }

  private findHandler({ name, number }: NumberedType): MessageHandler | undefined {
    // Fill the gaps so that V8 keeps the array packed.
    while (this.handlers.length < number) this.handlers.push(undefined)
    const handler = this.spec.definition.on.get(name)
    this.handlers[number] = handler
    return handler
  }

  protected handle(input: NodeInput): void {
    if (this.tracking?.isActive === true) this.handleTracked(this.tracking, input)
    else step(this.spec.definition, this.state, input, this.ctx)
  }

  private handleTracked(tracking: ChangeTracking, input: NodeInput): void {
    tracking.runHandler(
      () => step(this.spec.definition, this.state, input, this.ctx),
      input.type === 'message' ? input.message : null,
    )
  }

  private getTracking(): ChangeTracking {
    this.tracking ??= new ChangeTracking(this)
    return this.tracking
  }

  private stop(): void {
    this.setStatus(statusBits.down, true)
    this.setStatus(statusBits.paused | statusBits.mayBeBusy | statusBits.backlogged, false)
    this.generator = null
    this.onExit = null
    this.incarnation++
    this.busyUntil = 0
    this.pendingWriteCount = 0
    this.backlog = null
    this.timers.clear()
  }

  private get persistent(): readonly string[] {
    return this.spec.definition.persistent(this.spec.options)
  }

  private createRecoveredState(spec: NodeSpec): Record<string, unknown> {
    const { state: before, durableSnapshot } = this
    const persisted =
      durableSnapshot === null
        ? getPersistentState(this.spec, before)
        : readDurable(durableSnapshot, this.id)
    return recoverState(spec, this.id, persisted)
  }
}
