import { clone } from '../../data/clone.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Random } from '../../kernel/random.ts'
import { type Micros, roundDelay } from '../../kernel/time.ts'
import { createLatencySampler } from '../../network/latency.ts'
import type { Location } from '../../network/topology.ts'
import {
  checkBuggifyLabel,
  checkOutput,
  checkTimer,
  isDelay,
  throwInvalidDelay,
  throwNoPeers,
} from '../argument-checks.ts'
import { type Arrivals, nextArrival } from '../arrivals.ts'
import { connectionName, disconnected, type RoutedConnect } from '../connection.ts'
import type {
  AnyMessage,
  Caller,
  Connection,
  Context,
  Delay,
  Disk,
  NodeId,
  NodeKind,
  ProgramContext,
  Removal,
  Wait,
} from '../context.ts'
import type { NodeSpec } from '../definition.ts'
import { operationIndexes } from '../generator/unstarted-waits.ts'
import { WaitContext } from '../generator/waits.ts'
import { type NodeEnvironment, type RunningNode, submitWork } from '../node-environment.ts'
import type { SameKindCheck } from '../parts/part-context.ts'
import type { Cost, Load, SettledCost } from '../work.ts'
import { type ClusterView, isOfKind } from './cluster-view.ts'
import { InstanceDisk } from './instance-disk.ts'

/**
 * The simulator's implementation of `ctx`. Each node has one, reused for every event. For a node
 * written as a generator function, numeric results are also appended to `generator.tape.numbers`, a
 * recording from which a copy of the run recreates the generator.
 */
export class InstanceContext
  extends WaitContext
  implements Context, ProgramContext, RoutedConnect, SameKindCheck
{
  readonly self: NodeId
  /**
   * The fields of its {@link ClusterView}, inlined to save a cache miss per node in large clusters.
   */
  nodes: readonly NodeId[]
  sameKindNodes: readonly NodeId[]
  /** This node's index in `sameKindNodes`. */
  at: number
  /** All nodes of the run by index, including those that this node does not know. */
  private readonly allNodes: readonly NodeId[]
  disk!: Disk
  options: unknown
  operations: readonly unknown[] = []
  /** Set while a message from a connection is being handled. */
  connection: Connection = ''
  private callId = 0
  /** The index of the node that the event came from. */
  private sender: number
  /** Built lazily, because the lists of all nodes together take quadratic memory. */
  private cachedPeers: readonly NodeId[] | null = null
  /** The node's random stream; `null` until first used. */
  stream: Random | null = null
  /** Whether this run enables each label of `buggify`; `null` until the first call. */
  private buggifyEnabled: Map<string, boolean> | null = null
  instance!: RunningNode
  private environment: NodeEnvironment

  /** Call `attach` before use. */
  constructor(
    environment: NodeEnvironment,
    self: NodeId,
    index: number,
    view: ClusterView,
    options: unknown,
  ) {
    super()
    this.environment = environment
    this.self = self
    this.sender = index
    this.allNodes = environment.nodes
    this.nodes = view.nodes
    this.sameKindNodes = view.sameKindNodes
    this.at = view.at
    this.options = options
  }

  attach(instance: RunningNode): void {
    this.instance = instance
    this.environment = instance.environment
    this.disk = new InstanceDisk(instance)
  }

  /** Returns the context of the current event for a stand-in of the node, with its own randomness. */
  copyFor(node: RunningNode): InstanceContext {
    const copy: InstanceContext = Object.assign(Object.create(InstanceContext.prototype), this)
    copy.options = node.spec.options
    copy.stream = clone(this.stream)
    copy.buggifyEnabled = clone(this.buggifyEnabled)
    copy.attach(node)
    return copy
  }

  setClusterView({ nodes, sameKindNodes, at }: ClusterView): void {
    this.nodes = nodes
    this.sameKindNodes = sameKindNodes
    this.at = at
    this.cachedPeers = null
  }

  /**
   * Sets the sender and call id of the next event. For local events, the sender is the node itself.
   */
  beginEvent(sender: number, call: number): void {
    this.sender = sender
    this.callId = call
  }

  get peers(): readonly NodeId[] {
    return this.cachedPeers ?? this.listPeers()
  }

  isSameKind(node: NodeId): boolean {
    return isOfKind(this.sameKindNodes, node)
  }

  isDeclaredWithSameKind(node: NodeId): boolean {
    return this.isSameKind(node) || this.environment.findKind(node) === this.instance.spec.kind
  }

  listSameKindDeclarations(): (readonly [NodeId, NodeSpec])[] {
    const { environment } = this
    const { kind } = environment.getDeclaration(this.self)
    return this.allNodes
      .map((node) => [node, environment.getDeclaration(node)] as const)
      .filter(([, spec]) => (spec.peerOf ?? spec.kind) === kind)
  }

  get from(): NodeId {
    return this.allNodes[this.sender]!
  }

  get now(): Micros {
    return this.instance.localNow
  }

  /** The monotonic clock in µs. */
  get steadyNow(): Micros {
    const { instance, environment } = this
    const now = environment.steadyNow(instance)
    instance.generator?.tape?.numbers.push(now)
    return now
  }

  get random(): Random {
    return this.stream ?? this.createRandomStream()
  }

  /** Whether to take a rare but legal code path now, as FoundationDB's `BUGGIFY` does. */
  buggify(label: string): boolean {
    this.buggifyEnabled ??= new Map()
    let isEnabled = this.buggifyEnabled.get(label)
    if (isEnabled === undefined) {
      checkBuggifyLabel(label)
      // The stream depends only on the seed and the label, so all nodes agree.
      isEnabled = this.environment.random(`buggify/${label}`).chance(1, 2)
      this.buggifyEnabled.set(label, isEnabled)
    }
    if (!isEnabled || !this.random.chance(1, 4)) return false
    this.note(`buggify: ${label}`)
    return true
  }

  randomPeer(): NodeId {
    const { sameKindNodes, at } = this
    if (sameKindNodes.length < 2) throwNoPeers(this.self)
    const other = this.random.int(0, sameKindNodes.length - 2)
    return sameKindNodes[other < at ? other : other + 1]!
  }

  locate(node: NodeId): Location {
    return this.environment.locate(this.instance, node)
  }

  isTransferring(connection: Connection): boolean {
    return this.environment.isTransferring(connection)
  }

  get caller(): Caller {
    return { node: this.connection === '' ? this.from : this.connection, call: this.callId }
  }

  send(to: NodeId, message: AnyMessage): void {
    const { instance, environment } = this
    environment.send(instance, environment.resolveAddress(instance, to), message?.type, message, 0)
  }

  reply(message: AnyMessage): void {
    if (this.connection !== '') {
      this.replyTo(this.caller, message)
      return
    }
    // A reply carries the negated id of its request. `0 - id` avoids -0 when there is none.
    this.environment.send(this.instance, this.sender, message?.type, message, 0 - this.callId)
  }

  replyTo(caller: Caller, message: AnyMessage): void {
    const { instance, environment } = this
    const to = environment.resolveAddress(instance, caller.node)
    environment.send(instance, to, message?.type, message, 0 - caller.call)
  }

  broadcast(message: AnyMessage, to = this.peers): void {
    const { instance, environment } = this
    const type = message?.type
    if (to.length === 0 && to === this.cachedPeers)
      environment.checkEmptyBroadcast(instance, message)
    for (const node of to)
      environment.send(instance, environment.resolveAddress(instance, node), type, message, 0)
  }

  /** The notices are the messages that each side receives when the connection ends. */
  connect(to: NodeId, localNotice = disconnected, remoteNotice = disconnected): Connection {
    const number = this.environment.connect(this.instance, to, localNotice, remoteNotice)
    this.instance.generator?.tape?.numbers.push(number)
    return connectionName(this.self, to, number)
  }

  close(connection: Connection): void {
    this.environment.close(this.instance, connection)
  }

  /** Sets the timer named `timeout`. */
  after(delayOrRange: Delay | Arrivals, timeout: string, key = ''): void {
    checkTimer(delayOrRange, timeout, key)
    if (typeof delayOrRange === 'object' && 'type' in delayOrRange) {
      this.scheduleArrival(delayOrRange, timeout, key)
      return
    }
    const { instance, environment } = this
    const requested =
      typeof delayOrRange === 'number'
        ? roundDelay(delayOrRange)
        : (this.stream ?? this.createRandomStream()).int(
            roundDelay(delayOrRange[0]),
            roundDelay(delayOrRange[1]),
          )
    // A replayed or minimized run may fix the delays of individual timers.
    const { timerOverrides } = environment
    const delay =
      timerOverrides === null
        ? requested
        : timerOverrides.next(
            this.self,
            timeout,
            key,
            requested,
            roundBounds(delayOrRange),
            environment.now,
          )
    const deadline = instance.localNow + delay
    const at =
      instance.clock === null ? deadline : instance.clock.toTrueTime(deadline, environment.now)
    const id = instance.timers.getId(timeout, key)
    if (instance.timers.set(id, deadline, at)) environment.setTimer(instance, at, id)
  }

  /**
   * If the same timer is currently firing, measures from its due time, so that a slow node does not
   * lower the arrival rate.
   */
  private scheduleArrival(arrivals: Arrivals, timeout: string, key: string): void {
    const { instance, environment } = this
    const { localNow, timers, clock } = instance
    const { now } = environment
    const id = timers.getId(timeout, key)
    const lateness = timers.firingId === id ? now - timers.firingDueAt : 0
    const wait = nextArrival(arrivals, Math.max(0, localNow - lateness), this.random) - localNow
    const requested = Math.max(0, wait)
    const delay =
      environment.timerOverrides?.next(this.self, timeout, key, requested, requested, now) ??
      requested
    const deadline = localNow + (delay === requested ? wait : delay)
    const at =
      clock === null || deadline < localNow
        ? now + deadline - localNow
        : clock.toTrueTime(deadline, now)
    if (timers.set(id, deadline, at)) environment.setTimer(instance, Math.max(at, now), id)
  }

  cancel(timeout: string, key = ''): void {
    this.instance.timers.cancel(timeout, key)
  }

  get load(): Load {
    const { instance, environment } = this
    const load = environment.workers.load(instance)
    instance.generator?.tape?.numbers.push(load.running, load.waiting)
    return load
  }

  cancelWork(isUnwanted: (message: AnyMessage) => boolean): number {
    return this.environment.workers.cancel(this.instance, isUnwanted)
  }

  addNode(node: NodeId | NodeKind<unknown>, delay: Delay = 0): NodeId | null {
    const { instance, environment } = this
    if (!isDelay(delay)) throwInvalidDelay('ctx.addNode(node, delay)', delay)
    const bounds = roundBounds(delay)
    const drawnDelay = typeof bounds === 'number' ? bounds : this.random.int(...bounds)
    const index = environment.addNode(instance, node, drawnDelay)
    instance.generator?.tape?.numbers.push(index)
    return this.allNodes[index] ?? null
  }

  removeNode(node: NodeId, { keepsDisk = false }: Removal = {}): void {
    this.environment.removeNode(this.instance, node, keepsDisk)
  }

  note(label: string): void {
    this.environment.note(this.instance, label)
  }

  /** @param part the nested protocol that emitted the record; `''` for the node itself */
  output(value: AnyMessage, part = ''): void {
    checkOutput(value)
    this.environment.output(this.instance, value, part)
  }

  measure(name: string, value: number, unit = ''): void {
    this.environment.measure(this.instance, name, value, unit)
  }

  invoke(input: unknown): number {
    const operation = this.environment.invoke(this.instance, input)
    this.instance.generator?.tape?.numbers.push(operation)
    return operation
  }

  complete(operation: number, output?: unknown): void {
    this.environment.complete(this.instance, operation, output)
  }

  fail(operation: number, reason?: unknown): void {
    this.environment.fail(this.instance, operation, reason)
  }

  work(cost: Cost): Wait<boolean>
  work(cost: Cost, message: AnyMessage): boolean
  work(cost: Cost, message?: AnyMessage): boolean | Wait<boolean> {
    const { instance, sender, callId, connection } = this
    if (instance.generator !== null)
      return this.runWork(this.trackWait(operationIndexes.work), cost)
    return submitWork(instance, {
      cost: this.drawCost(cost),
      message: message!,
      from: sender,
      call: callId,
      connection,
    })
  }

  /** Samples a cost that is given as a distribution. */
  private drawCost(cost: Cost): SettledCost {
    return typeof cost === 'object' && cost !== null && 'type' in cost
      ? createLatencySampler(cost)(this.random.bits())
      : cost
  }

  private *runWork(waitId: number, cost: Cost): Wait<boolean> {
    this.startWait(waitId)
    const { instance, sender } = this
    const workItem = {
      cost: this.drawCost(cost),
      message: null,
      from: sender,
      call: 0,
      connection: '',
    }
    const isAccepted = submitWork(instance, workItem)
    instance.generator?.tape?.numbers.push(isAccepted ? 1 : 0)
    if (isAccepted) yield { type: 'work' }
    return isAccepted
  }

  trackWait(operationIndex: number): number {
    if (this.instance.spec.definition.run === null) throwWaitInHandler(this.self)
    return this.instance.generator === null
      ? -1
      : this.instance.generator.waits.create(operationIndex)
  }

  startWait(waitId: number): void {
    this.instance.generator?.waits.start(waitId)
    this.environment.onWait?.(this.instance)
  }

  private listPeers(): readonly NodeId[] {
    const { sameKindNodes, at } = this
    this.cachedPeers = [...sameKindNodes.slice(0, at), ...sameKindNodes.slice(at + 1)]
    return this.cachedPeers
  }

  private createRandomStream(): Random {
    this.stream = this.environment.random(`node/${this.self}`)
    return this.stream
  }

  sendRequest(to: NodeId, message: AnyMessage): number {
    const { instance, environment } = this
    const call = environment.newCall()
    instance.generator?.tape?.numbers.push(call)
    environment.send(
      instance,
      environment.resolveAddress(instance, to),
      message?.type,
      message,
      call,
    )
    return call
  }
}

// Errors on the hot path are thrown from separate functions, because V8 inlines only short ones.
function throwWaitInHandler(self: NodeId): never {
  throw new UsageError(
    `Expected the handlers of ${self} not to wait, as ctx.sleep and ctx.call do only after yield*; use ctx.after and ctx.send, or defineProgram.`,
  )
}

function roundBounds(delay: Delay): Delay {
  return typeof delay === 'number'
    ? roundDelay(delay)
    : [roundDelay(delay[0]), roundDelay(delay[1])]
}
