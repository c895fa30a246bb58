import { UsageError } from '../kernel/errors.ts'
import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import { latencySampler } from '../network/latency.ts'
import type { Location } from '../network/topology.ts'
import { checkDelay } from './argument-checks.ts'
import { type Arrivals, nextArrival } from './arrivals.ts'
import { type Connecting, connectionName, disconnected } from './connection.ts'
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
} from './context.ts'
import { HostDisk } from './host-disk.ts'
import { waits } from './idle-waits.ts'
import type { Kindred } from './parts/part-context.ts'
import { isOfKind, type Place } from './place.ts'
import type { Cost, Load, SettledCost } from './work.ts'
import { type RunningNode, takeOn, type World } from './world.ts'

/** The one context of a node, entered anew for each event. */
export class HostContext implements Context, ProgramContext, Connecting, Kindred {
  readonly self: NodeId
  /** Its {@link Place}, told by fields of its own, as a thousand nodes' places would be fetched one by one. */
  nodes: readonly NodeId[]
  kind: readonly NodeId[]
  at: number
  /** All nodes of the run by their indexes, also those that it does not know of. */
  private readonly all: readonly NodeId[]
  disk!: Disk
  options: unknown
  operations: readonly unknown[] = []
  /** Set while a message that came over one is handled. */
  connection: Connection = ''
  private callId = 0
  /** The index of the node that the event came from. */
  private sender: number
  /** The peers; `null` until they are asked for, as of a thousand nodes they are a thousand names each. */
  private listed: readonly NodeId[] | null = null
  /** Its draws; `null` until it draws. */
  stream: Random | null = null
  host!: RunningNode
  private world: World

  /** It serves no host yet. */
  constructor(world: World, self: NodeId, index: number, place: Place, options: unknown) {
    this.world = world
    this.self = self
    this.sender = index
    this.all = world.nodes
    this.nodes = place.nodes
    this.kind = place.kind
    this.at = place.at
    this.options = options
  }

  /** Serves a host from now on. */
  moveTo(host: RunningNode): void {
    this.host = host
    this.world = host.world
    this.disk = new HostDisk(host)
  }

  /** Knows of other nodes from now on. */
  settle({ nodes, kind, at }: Place): void {
    this.nodes = nodes
    this.kind = kind
    this.at = at
    this.listed = null
  }

  /** Begins an event: a message from the node of that index, or something of the node's own. */
  enter(sender: number, call: number): void {
    this.sender = sender
    this.callId = call
  }

  get peers(): readonly NodeId[] {
    return this.listed ?? this.listPeers()
  }

  isKindred(node: NodeId): boolean {
    return isOfKind(this.kind, node)
  }

  get from(): NodeId {
    return this.all[this.sender]!
  }

  get now(): Micros {
    return this.host.localNow
  }

  get steadyNow(): Micros {
    const { host, world } = this
    const now = world.steadyNow(host)
    host.program?.tape?.numbers.push(now)
    return now
  }

  get random(): Random {
    return this.stream ?? this.openStream()
  }

  randomPeer(): NodeId {
    const { kind, at } = this
    if (kind.length < 2) failToPick(this.self)
    const other = this.random.int(0, kind.length - 2)
    return kind[other < at ? other : other + 1]!
  }

  locate(node: NodeId): Location {
    return this.world.locate(this.host, node)
  }

  get caller(): Caller {
    return { node: this.connection === '' ? this.from : this.connection, call: this.callId }
  }

  send(to: NodeId, message: AnyMessage): void {
    const { host, world } = this
    world.send(host, world.address(host, to), message?.type, message, 0)
  }

  reply(message: AnyMessage): void {
    if (this.connection !== '') {
      this.replyTo(this.caller, message)
      return
    }
    this.world.send(this.host, this.sender, message?.type, message, 0 - this.callId)
  }

  replyTo(caller: Caller, message: AnyMessage): void {
    const { host, world } = this
    const to = world.address(host, caller.node)
    world.send(host, to, message?.type, message, 0 - caller.call)
  }

  broadcast(message: AnyMessage, to: readonly NodeId[] = this.peers): void {
    const { host, world } = this
    const type = message?.type
    if (to.length === 0 && to === this.listed) world.checkEmptyBroadcast(host, message)
    for (const node of to) world.send(host, world.address(host, node), type, message, 0)
  }

  connect(to: NodeId, ending = disconnected, farEnding = disconnected): Connection {
    const number = this.world.connect(this.host, to, ending, farEnding)
    this.host.program?.tape?.numbers.push(number)
    return connectionName(this.self, to, number)
  }

  close(connection: Connection): void {
    this.world.close(this.host, connection)
  }

  after(after: Delay | Arrivals, timeout: string, key = ''): void {
    if (typeof after === 'object' && 'type' in after) {
      this.awaitArrival(after, timeout, key)
      return
    }
    const { host, world } = this
    const asked =
      typeof after === 'number' ? after : (this.stream ?? this.openStream()).int(after[0], after[1])
    const { timerFates } = world
    const delay =
      timerFates === null ? asked : timerFates.next(this.self, timeout, key, asked, after, world.now)
    checkDelay(delay, timeout)
    const deadline = host.localNow + delay
    const at = host.clock === null ? deadline : host.clock.whenShows(deadline, world.now)
    const id = host.timers.id(timeout, key)
    if (host.timers.set(id, deadline, at)) world.setTimer(host, at, id)
  }

  /** Counts from when the timer was due whose handler runs, if it is the same: arrivals don't wait for a node. */
  private awaitArrival(arrivals: Arrivals, timeout: string, key: string): void {
    const { host, world } = this
    const { localNow, timers, clock } = host
    const { now } = world
    const id = timers.id(timeout, key)
    const late = timers.firing === id ? now - timers.firingSince : 0
    const wait = nextArrival(arrivals, Math.max(0, localNow - late), this.random) - localNow
    const asked = Math.max(0, wait)
    const delay = world.timerFates?.next(this.self, timeout, key, asked, asked, now) ?? asked
    const deadline = localNow + (delay === asked ? wait : delay)
    const at =
      clock === null || deadline < localNow ? now + deadline - localNow : clock.whenShows(deadline, now)
    if (timers.set(id, deadline, at)) world.setTimer(host, Math.max(at, now), id)
  }

  cancel(timeout: string, key = ''): void {
    this.host.timers.cancel(timeout, key)
  }

  get load(): Load {
    const { host, world } = this
    const load = world.workers.load(host)
    host.program?.tape?.numbers.push(load.running, load.waiting)
    return load
  }

  cancelWork(isUnwanted: (message: AnyMessage) => boolean): number {
    return this.world.workers.cancel(this.host, isUnwanted)
  }

  addNode(node: NodeId | NodeKind<unknown>, delay: Delay = 0): NodeId | null {
    const { host, world } = this
    const after = typeof delay === 'number' ? delay : this.random.int(delay[0], delay[1])
    validateWait(after, 'the delay of ctx.addNode(node, delay)')
    const index = world.addNode(host, node, after)
    host.program?.tape?.numbers.push(index)
    return this.all[index] ?? null
  }

  removeNode(node: NodeId, { keepsDisk = false }: Removal = {}): void {
    this.world.removeNode(this.host, node, keepsDisk)
  }

  note(label: string): void {
    this.world.note(this.host, label)
  }

  measure(name: string, value: number, unit = ''): void {
    this.world.measure(this.host, name, value, unit)
  }

  invoke(input: unknown): number {
    const operation = this.world.invoke(this.host, input)
    this.host.program?.tape?.numbers.push(operation)
    return operation
  }

  complete(operation: number, output?: unknown): void {
    this.world.complete(this.host, operation, output)
  }

  fail(operation: number, reason?: unknown): void {
    this.world.fail(this.host, operation, reason)
  }

  // A wait that is made without yield* never begins: so it is counted as it is made, and again as it begins.

  sleep(delay: Micros | Arrivals): Wait<void> {
    return this.sleeping(this.make(waits.sleep), delay)
  }

  call(to: NodeId, message: AnyMessage, timeout: Micros): Wait<AnyMessage | null> {
    return this.calling(this.make(waits.call), to, message, timeout)
  }

  gather(
    to: readonly NodeId[],
    message: AnyMessage,
    enough: number,
    timeout: Micros,
  ): Wait<{ from: NodeId; message: AnyMessage }[]> {
    return this.gathering(this.make(waits.gather), to, message, enough, timeout)
  }

  receive(timeout?: Micros): Wait<{ from: NodeId; caller: Caller; message: AnyMessage } | null> {
    return this.receiving(this.make(waits.receive), timeout)
  }

  fsync(file: string): Wait<boolean> {
    return this.syncing(this.make(waits.fsync), file)
  }

  work(cost: Cost): Wait<boolean>
  work(cost: Cost, message: AnyMessage): boolean
  work(cost: Cost, message?: AnyMessage): boolean | Wait<boolean> {
    const { host, sender, callId, connection } = this
    if (host.program !== null) return this.working(this.make(waits.work), cost)
    return takeOn(host, {
      cost: this.settled(cost),
      message: message!,
      from: sender,
      call: callId,
      connection,
    })
  }

  private settled(cost: Cost): SettledCost {
    return typeof cost === 'object' && 'type' in cost ? latencySampler(cost)(this.random.bits()) : cost
  }

  private *sleeping(wait: number, delay: Micros | Arrivals): Wait<void> {
    this.begin(wait)
    if (typeof delay === 'number') validateWait(delay, 'ctx.sleep(delay)')
    yield { type: 'sleep', delay }
  }

  private *calling(wait: number, to: NodeId, message: AnyMessage, timeout: Micros): Wait<AnyMessage | null> {
    this.begin(wait)
    validateWait(timeout, 'the timeout of ctx.call and ctx.gather')
    return (yield { type: 'answer', call: this.request(to, message), timeout }) as AnyMessage | null
  }

  private *gathering(
    wait: number,
    to: readonly NodeId[],
    message: AnyMessage,
    enough: number,
    timeout: Micros,
  ): Wait<{ from: NodeId; message: AnyMessage }[]> {
    this.begin(wait)
    validateWait(timeout, 'the timeout of ctx.call and ctx.gather')
    if (!Number.isInteger(enough))
      throw new UsageError(`Expected enough of ctx.gather to be a number of answers, got ${enough}.`)
    const calls = new Set<number>()
    for (const node of to) calls.add(this.request(node, message))
    // Of nodes that all have answered nothing more is to come.
    enough = Math.min(enough, calls.size)
    if (enough <= 0) return []
    return (yield { type: 'answers', calls, enough, timeout }) as { from: NodeId; message: AnyMessage }[]
  }

  private *receiving(
    wait: number,
    timeout?: Micros,
  ): Wait<{ from: NodeId; caller: Caller; message: AnyMessage } | null> {
    this.begin(wait)
    if (timeout !== undefined) validateWait(timeout, 'ctx.receive(timeout)')
    return (yield { type: 'receive', timeout: timeout ?? null }) as {
      from: NodeId
      caller: Caller
      message: AnyMessage
    } | null
  }

  private *syncing(wait: number, file: string): Wait<boolean> {
    this.begin(wait)
    return (yield { type: 'fsync', file }) as boolean
  }

  private *working(wait: number, cost: Cost): Wait<boolean> {
    this.begin(wait)
    const { host, sender } = this
    const order = { cost: this.settled(cost), message: null, from: sender, call: 0, connection: '' }
    const isTaken = takeOn(host, order)
    host.program?.tape?.numbers.push(isTaken ? 1 : 0)
    if (isTaken) yield { type: 'work' }
    return isTaken
  }

  private make(verb: number): number {
    return this.host.program === null ? -1 : this.host.program.waits.make(verb)
  }

  private begin(wait: number): void {
    this.host.program?.waits.begin(wait)
  }

  private listPeers(): readonly NodeId[] {
    const { kind, at } = this
    this.listed = [...kind.slice(0, at), ...kind.slice(at + 1)]
    return this.listed
  }

  private openStream(): Random {
    this.stream = this.world.random(`node/${this.self}`)
    return this.stream
  }

  /** Sends a message that is to be answered; the number by which the answer will be known. */
  private request(to: NodeId, message: AnyMessage): number {
    const { host, world } = this
    const call = world.newCall()
    host.program?.tape?.numbers.push(call)
    world.send(host, world.address(host, to), message?.type, message, call)
    return call
  }
}

// Here and elsewhere on the path of every event, what fails is told out of line: engines inline short functions.
function failToPick(self: NodeId): never {
  throw new UsageError(
    `Expected ctx.randomPeer() at a node that has peers, got ${self}, the only one of its kind; ask for ctx.peers.length first.`,
  )
}

function validateWait(time: Micros, where: string): void {
  if (!Number.isSafeInteger(time) || time < 0)
    throw new UsageError(`Expected ${where} in whole µs, 0 or more (write ms(150)), got ${time}.`)
}
