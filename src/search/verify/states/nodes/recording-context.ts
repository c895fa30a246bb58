import { clone } from '../../../../simulator/data/clone.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { formatCount } from '../../../../simulator/kernel/number-format.ts'
import type { Random } from '../../../../simulator/kernel/random.ts'
import { type Micros, roundDelay } from '../../../../simulator/kernel/time.ts'
import type { Location } from '../../../../simulator/network/topology.ts'
import {
  checkBuggifyLabel,
  checkConnect,
  checkEmptyBroadcast,
  checkMeasurement,
  checkMessage,
  checkOutput,
  checkTimer,
  throwNoPeers,
  throwUnknownNode,
} from '../../../../simulator/node/argument-checks.ts'
import type { Arrivals } from '../../../../simulator/node/arrivals.ts'
import { disconnected, isConnection } from '../../../../simulator/node/connection.ts'
import type {
  AnyMessage,
  Caller,
  Connection,
  Context,
  Delay,
  Disk,
  NodeId,
} from '../../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import type { SameKindCheck } from '../../../../simulator/node/parts/part-context.ts'
import type { Load } from '../../../../simulator/node/work.ts'
import type { DurationRange } from './clock.ts'
import {
  type Chooser,
  ChoosingRandom,
  choicesMax,
  createDelayDraw,
  type Draw,
  type DrawResult,
  describeBuggify,
  isChoice,
  outcomesMax,
} from './draws.ts'
import type { ModelConnections, Outgoing } from './model-connections.ts'
import { createTimerLabel } from './timer-labels.ts'

/**
 * An output, or an invocation or a return of a client operation. Operations are numbered from 0 per
 * node. An output's `part` names the nested protocol that made it, if any.
 */
export type HistoryStep =
  | { readonly type: 'output'; readonly value: AnyMessage; readonly part: string }
  | { readonly type: 'invoke'; readonly operation: number; readonly input: unknown }
  | {
      readonly type: 'return'
      readonly operation: number
      readonly outcome: 'ok' | 'failed'
      readonly output?: unknown
    }

/** The effects of a handler, other than changes to its state. */
export interface Effects {
  readonly sent: Outgoing[]
  /** Each sent message, with a copy from when it was first sent. */
  readonly sentCopies: Map<AnyMessage, AnyMessage>
  readonly notes: string[]
  readonly history: HistoryStep[]
  /**
   * The durations of the timers that are set. A label is a name, then a newline and a key if there
   * is one.
   */
  readonly timers: Map<string, DurationRange>
  /** The total number of operations that the node has invoked. */
  invoked: number
  /** The timers set by this handler, in order. A replay uses it to identify which setting fired. */
  readonly settings: string[]
  /** The results that the step's first choices must have. Later ones have their first result. */
  readonly results: readonly number[]
  readonly draws: Draw[]
  /** Whether the handler has read `ctx.caller`, and so may keep the call id. */
  hasReadCaller: boolean
}

/** The most unsupported calls after which one step goes on; see `onUnsupported`. */
const toleratedMax = 16

/** The `Context` that handlers get under model checking. It only records their effects. */
export class RecordingContext implements Context, SameKindCheck, Chooser {
  readonly self: NodeId
  readonly nodes: readonly NodeId[]
  readonly peers: readonly NodeId[]
  readonly options: unknown
  readonly operations: readonly unknown[]
  /** One object for all steps, because a generator may keep it in a variable. */
  readonly random: Random = new ChoosingRandom(this)
  from: NodeId
  connection: Connection = ''
  /** The call id of the message being handled; 0 unless a generator sent it as a request. */
  callId = 0
  effects: Effects
  /** The error for an unsupported feature, kept here because the handler may swallow it. */
  unsupportedError: UsageError | null = null
  /** If set, it gets the errors for the time and for wide draws, and the step goes on with 0. */
  onUnsupported: ((objection: UsageError) => void) | null = null
  /** The node's clock in µs; `null` if time is not modelled. */
  time: Micros | null = null
  /** The node's disk; `null` if disks are not modelled. */
  files: Disk | null = null
  /** The node's connections; `null` if they are not modelled. */
  connections: ModelConnections | null = null
  /** Whether outputs are effects. If no property reads them, they would only add steps. */
  recordsOutputs = false
  /** How this kind of node waits for a random time, for error messages. */
  protected readonly randomDelayCall: string = 'ctx.after([min, max], …)'
  private toleratedCount = 0
  private readonly spec: NodeSpec
  private readonly specs: readonly NodeSpec[]
  private readonly locations: readonly Location[]

  constructor(
    self: NodeId,
    nodes: Readonly<Record<NodeId, NodeSpec>>,
    operations: readonly unknown[],
    locations: readonly Location[] = [],
  ) {
    this.self = self
    this.from = self
    this.spec = nodes[self]!
    this.specs = Object.values(nodes)
    this.nodes = Object.keys(nodes)
    this.peers = this.nodes.filter((peer) => peer !== self && nodes[peer]!.kind === this.spec.kind)
    this.options = this.spec.options
    this.operations = operations
    this.locations = locations
    this.effects = createEffects([], 0)
  }

  /** Resets the context for a new step, with the node itself as the sender. */
  enter(effects: Effects, time: Micros | null, connections: ModelConnections | null): void {
    this.effects = effects
    this.time = time
    this.connections = connections
    this.from = this.self
    this.connection = ''
    this.callId = 0
    this.unsupportedError = null
    this.toleratedCount = 0
  }

  isSameKind(node: NodeId): boolean {
    return node === this.self || this.peers.includes(node)
  }

  isDeclaredWithSameKind(node: NodeId): boolean {
    return this.isSameKind(node)
  }

  listSameKindDeclarations(): (readonly [NodeId, NodeSpec])[] {
    return this.nodes
      .map((node, index) => [node, this.specs[index]!] as const)
      .filter(([node]) => this.isSameKind(node))
  }

  get now(): Micros {
    return this.requireTime('ctx.now')
  }

  /** The monotonic clock, which equals `now` under model checking. */
  get steadyNow(): Micros {
    return this.requireTime('ctx.steadyNow')
  }

  private requireTime(feature: string): Micros {
    if (this.time !== null) return this.time
    this.refuse(
      feature,
      'no time passes: any timer may fire at any moment. Decide by timers or sleeps alone, or let time pass with verify: { clock: { tick: ms(50), until: ms(500) } }, whose tick must divide every delay, and which leaves liveness properties to run',
    )
    return 0
  }

  choose(call: string, count: number, describe: (index: number) => DrawResult): number {
    const { draws, results } = this.effects
    if (count > outcomesMax) {
      this.refuseDraw(`ctx.random.${call}`)
      return 0
    }
    const position = draws.filter(isChoice).length
    if (position >= choicesMax)
      throw this.reportUnsupported(
        `more than ${choicesMax} draws in one step`,
        'every result is explored, so a loop that draws until it is satisfied never ends. Filter the candidates first, and pick once',
      )
    // A step that is repeated on other inputs may have fewer results. Its caller compares `count`.
    const index = Math.min(results[position] ?? 0, count - 1)
    draws.push({ index, count, ...describe(index) })
    return index
  }

  refuseDraw(feature: string): void {
    this.refuse(
      feature,
      `every result is explored, and a step may have at most ${formatCount(outcomesMax)}. For a random delay write ${this.randomDelayCall}; for an id use a counter; otherwise pick from a few values`,
    )
  }

  // FoundationDB's BUGGIFY: a random choice to take a rare path.
  buggify(label: string): boolean {
    checkBuggifyLabel(label)
    if (this.choose('buggify', 2, (index) => describeBuggify(label, index === 1)) === 0)
      return false
    this.note(`buggify: ${label}`)
    return true
  }

  randomPeer(): NodeId {
    if (this.peers.length === 0) throwNoPeers(this.self)
    return this.random.pick(this.peers)
  }

  get disk(): Disk {
    if (this.files !== null) return this.files
    throw this.reportUnsupported(
      'ctx.disk',
      'files are searched only where any timer may fire at any moment, and nodes are not exchanged. Leave out clock, synchronous and symmetry, or use run',
    )
  }

  get load(): Load {
    throw this.reportUnsupportedWork('ctx.load')
  }

  work(): boolean {
    throw this.reportUnsupportedWork('ctx.work')
  }

  addNode(): null {
    throw this.reportUnsupportedMembership('ctx.addNode')
  }

  removeNode(): void {
    throw this.reportUnsupportedMembership('ctx.removeNode')
  }

  cancelWork(): number {
    throw this.reportUnsupportedWork('ctx.cancelWork')
  }

  /** The address for a later `replyTo`: the sender or its connection, and the request's id. */
  get caller(): Caller {
    this.effects.hasReadCaller = true
    return { node: this.connection || this.from, call: this.callId }
  }

  locate(node: NodeId): Location {
    return this.locations[this.indexOf(node, 'locate(node)')]!
  }

  send(to: NodeId, message: AnyMessage): void {
    this.post(to, message, 0)
  }

  /** Sends a message. `call` is a request's id, its negation for the reply, or 0. */
  protected post(to: NodeId, message: AnyMessage, call: number): void {
    const isOnConnection = this.connections !== null && isConnection(to)
    if (!isOnConnection) this.indexOf(to, 'send(to, …)')
    checkMessage(message)
    const { sentCopies } = this.effects
    if (!sentCopies.has(message)) sentCopies.set(message, clone(message))
    if (isOnConnection) this.connections!.send(to, message, call)
    else this.effects.sent.push(call === 0 ? { to, message } : { to, message, call })
  }

  reply(message: AnyMessage): void {
    this.post(this.connection || this.from, message, 0 - this.callId)
  }

  replyTo(caller: Caller, message: AnyMessage): void {
    this.post(caller.node, message, 0 - caller.call)
  }

  broadcast(message: AnyMessage, to = this.peers): void {
    if (to.length === 0 && to === this.peers)
      checkEmptyBroadcast(this.self, this.spec, message, this.specs)
    for (const node of to) this.send(node, message)
  }

  connect(
    to: NodeId,
    disconnectMessage = disconnected,
    peerDisconnectMessage = disconnected,
  ): Connection {
    if (this.connections === null)
      throw this.reportUnsupported(
        'ctx.connect',
        'the bounds do not say how many connections may break. Write verify: { breaks: 1 }, or breaks: 0',
      )
    this.indexOf(to, 'connect(to)')
    checkConnect(this.self, to)
    return this.connections.connect(to, disconnectMessage, peerDisconnectMessage)
  }

  close(connection: Connection): void {
    this.connections?.close(connection)
  }

  after(delay: Delay | Arrivals, timeout: string, key = ''): void {
    checkTimer(delay, timeout, key)
    if (typeof delay === 'object' && 'type' in delay)
      throw this.reportUnsupported(
        `arrivals at a rate (${delay.type})`,
        `the model checker explores possibilities, not rates. Write ${this.randomDelayCall}`,
      )
    const [min, max] = typeof delay === 'number' ? [delay, delay] : delay
    const duration: DurationRange = [roundDelay(min), roundDelay(max)]
    if (typeof delay !== 'number') this.effects.draws.push(createDelayDraw(...duration))
    this.cancel(timeout, key)
    const label = createTimerLabel(timeout, key)
    this.effects.timers.set(label, duration)
    this.effects.settings.push(label)
  }

  cancel(timeout: string, key = ''): void {
    // As in a run, the keys 1 and '1' name one timer.
    const label = createTimerLabel(timeout, `${key}`)
    this.effects.timers.delete(label)
    this.effects.timers.delete(`${label}\nnumber`)
  }

  /** Records a label, which a `sometimes` property may wait for. */
  note(label: string): void {
    this.effects.notes.push(label)
  }

  output(value: AnyMessage, part = ''): void {
    checkOutput(value)
    if (this.recordsOutputs)
      this.effects.history.push({ type: 'output', value: clone(value), part })
  }

  /** Measurements are not part of the state. */
  measure(name: string, value: number): void {
    checkMeasurement(this.self, name, value)
  }

  invoke(input: unknown): number {
    const operation = this.effects.invoked++
    this.effects.history.push({ type: 'invoke', operation, input: clone(input) })
    return operation
  }

  complete(operation: number, output?: unknown): void {
    this.recordReturn(operation, 'ok', output)
  }

  fail(operation: number, reason?: unknown): void {
    this.recordReturn(operation, 'failed', reason)
  }

  private indexOf(node: NodeId, call: string): number {
    const index = this.nodes.indexOf(node)
    return index >= 0 ? index : throwUnknownNode(this.self, call, node, this.nodes)
  }

  private recordReturn(operation: number, outcome: 'ok' | 'failed', output: unknown): void {
    this.effects.history.push({
      type: 'return',
      operation,
      outcome,
      ...(output !== undefined && { output: clone(output) }),
    })
  }

  /** @throws UsageError unless `onUnsupported` takes it. */
  private refuse(feature: string, reason: string): void {
    const error = this.reportUnsupported(feature, reason)
    // A loop may wait for another value than 0.
    if (this.onUnsupported === null || ++this.toleratedCount > toleratedMax) throw error
    this.unsupportedError = null
    this.onUnsupported(error)
  }

  private reportUnsupportedWork(feature: string): UsageError {
    return this.reportUnsupported(
      feature,
      'the model checker does not model CPU time. Add a node option that does the work immediately',
    )
  }

  private reportUnsupportedMembership(feature: string): UsageError {
    return this.reportUnsupported(
      feature,
      'the model checker cannot add or remove nodes. Add a node option that skips the call',
    )
  }

  private reportUnsupported(feature: string, reason: string): UsageError {
    this.unsupportedError ??= new UsageError(
      `Expected the code of '${this.spec.kind}' not to use ${feature} when it is verified, as ${reason}.`,
    )
    return this.unsupportedError
  }
}

export function createEffects(
  timers: Iterable<readonly [string, DurationRange]>,
  invoked: number,
  results: readonly number[] = [],
): Effects {
  return {
    sent: [],
    sentCopies: new Map(),
    notes: [],
    history: [],
    timers: new Map(timers),
    invoked,
    settings: [],
    results,
    draws: [],
    hasReadCaller: false,
  }
}
