import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Location } from '../../network/topology.ts'
import type { Arrivals } from '../arrivals.ts'
import {
  disconnected,
  getPeer,
  isConnection,
  isTransferring,
  type RoutedConnect,
} from '../connection.ts'
import type {
  AnyMessage,
  Caller,
  Connection,
  Context,
  Delay,
  Disk,
  NodeId,
  NodeKind,
  Removal,
} from '../context.ts'
import type { Cost, Load } from '../work.ts'

/**
 * The envelope of a message between instances of a nested protocol (a "part", such as Raft inside a
 * broker) on different nodes.
 */
export interface PartMessage extends AnyMessage {
  /** The id of the target instance; absent for a singleton. */
  readonly part?: string
  readonly message: AnyMessage
  /** For a work completion, the return address of the event that submitted the work. */
  readonly caller?: PartCaller
}

/**
 * The origin of a request: the same protocol on another node (`part`), the parent node (`holder`),
 * or any other node (`other`).
 */
export type CallerKind = 'part' | 'holder' | 'other'

/** A return address within a nested protocol. It is plain data, so it can be stored. */
export interface PartCaller extends Caller {
  /** Where the request came from, which determines how the reply is routed. */
  readonly asker: CallerKind
  /** A correlation value from the parent, passed back with the reply. */
  readonly about?: unknown
}

/** Identifies an instance of a nested protocol in messages, timers and files. */
export interface PartName {
  /** The protocol's name within the node. */
  readonly kind: string
  /** The instance id; `''` for a singleton. */
  readonly id: string
}

/** Internal context methods that compare node kinds. */
export interface SameKindCheck {
  /**
   * Whether a node has this node's kind, and therefore the same nested protocols. Does not build
   * the peer list.
   */
  isSameKind(node: NodeId): boolean
  /** Like `isSameKind`, but also true for such a node that was absent when this one started. */
  isDeclaredWithSameKind(node: NodeId): boolean
}

/** Callbacks from a nested protocol's context to its parent node. */
export interface ParentCallbacks {
  /** Called when the protocol replies to the parent's request. */
  onReply(reply: AnyMessage, correlation: unknown): void
  /** Called when the protocol sets a keyed timer. */
  onKeyedTimer(timeout: string, key: string): void
}

/**
 * The `ctx` of a nested protocol. It lets the protocol act like a node whose peers are the same
 * instance on other nodes. Messages, timers and files are prefixed with its name to separate them
 * from those of other protocols.
 */
export class PartContext implements Context, RoutedConnect, SameKindCheck {
  readonly options: unknown
  /** Always empty: the workload belongs to the parent node. */
  readonly operations: readonly unknown[] = []
  readonly caller: PartCaller
  private readonly name: PartName
  private readonly parentContext: Context
  private readonly parent: ParentCallbacks

  constructor(
    name: PartName,
    options: unknown,
    caller: PartCaller,
    parentContext: Context,
    parent: ParentCallbacks,
  ) {
    this.name = name
    this.options = options
    this.caller = caller
    this.parentContext = parentContext
    this.parent = parent
  }

  get self(): NodeId {
    return this.parentContext.self
  }

  get nodes(): readonly NodeId[] {
    return this.parentContext.nodes
  }

  get peers(): readonly NodeId[] {
    return this.parentContext.peers
  }

  get now(): Micros {
    return this.parentContext.now
  }

  /** The monotonic clock in µs. */
  get steadyNow(): Micros {
    return this.parentContext.steadyNow
  }

  get random(): Random {
    return this.parentContext.random
  }

  /** Whether to take a rare but legal code path now, as FoundationDB's `BUGGIFY` does. */
  buggify(label: string): boolean {
    return this.parentContext.buggify(label)
  }

  get from(): NodeId {
    const { node } = this.caller
    return isConnection(node) ? getPeer(node, this.self) : node
  }

  get connection(): Connection {
    const { node } = this.caller
    return isConnection(node) ? node : ''
  }

  get disk(): Disk {
    const { disk } = this.parentContext
    const { kind, id } = this.name
    const folder = id === '' ? kind : `${kind}/${id}`
    return {
      append: (file, bytes) => disk.append(`${folder}/${file}`, bytes),
      write: (file, offset, bytes) => disk.write(`${folder}/${file}`, offset, bytes),
      read: (file) => disk.read(`${folder}/${file}`),
      fsync: (file, completion) => disk.fsync(`${folder}/${file}`, `${kind}.${completion}`),
    }
  }

  get load(): Load {
    return this.parentContext.load
  }

  locate(node: NodeId): Location {
    return this.parentContext.locate(node)
  }

  randomPeer(): NodeId {
    return this.parentContext.randomPeer()
  }

  send(to: NodeId | Connection, message: AnyMessage): void {
    this.parentContext.send(to, this.runsSameProtocol(to) ? this.wrap(message) : message)
  }

  broadcast(message: AnyMessage, to: readonly (NodeId | Connection)[] = this.peers): void {
    if (to.every((node) => this.runsSameProtocol(node)))
      this.parentContext.broadcast(this.wrap(message), to)
    else for (const node of to) this.send(node, message)
  }

  /** The notices are the messages that each side receives when the connection ends. */
  connect(to: NodeId, localNotice = disconnected, remoteNotice = disconnected): Connection {
    const remote = this.runsSameProtocol(to) ? this.wrap(remoteNotice) : remoteNotice
    return (this.parentContext as RoutedConnect).connect(to, this.wrap(localNotice), remote)
  }

  close(connection: Connection): void {
    this.parentContext.close(connection)
  }

  reply(message: AnyMessage): void {
    this.replyTo(this.caller, message)
  }

  replyTo(caller: Caller, message: AnyMessage): void {
    // `asker` is where the request came from (`holder` is the parent node); `about` is the parent's
    // correlation value.
    const { asker = 'other', about } = caller as Partial<PartCaller>
    if (asker === 'holder') this.parent.onReply(message, about)
    else this.parentContext.replyTo(caller, asker === 'part' ? this.wrap(message) : message)
  }

  after(delay: Delay | Arrivals, timeout: string, key = ''): void {
    const { kind, id } = this.name
    if (key !== '') this.parent.onKeyedTimer(timeout, key)
    this.parentContext.after(delay, `${kind}.${timeout}`, encodeTimerKey(id, key))
  }

  cancel(timeout: string, key = ''): void {
    const { kind, id } = this.name
    this.parentContext.cancel(`${kind}.${timeout}`, encodeTimerKey(id, key))
  }

  work(cost: Cost, message: AnyMessage): boolean {
    const envelope: PartMessage = { ...this.wrap(message), caller: this.caller }
    return this.parentContext.work(cost, envelope)
  }

  cancelWork(isUnwanted: (message: AnyMessage) => boolean): number {
    const { kind, id } = this.name
    return this.parentContext.cancelWork((envelope) => {
      const { type, part = '', message } = envelope as PartMessage
      return type.startsWith(`${kind}.`) && part === id && isUnwanted(message)
    })
  }

  addNode(node: NodeId | NodeKind<unknown>, delay?: Delay): NodeId | null {
    return this.parentContext.addNode(node, delay)
  }

  removeNode(node: NodeId, options?: Removal): void {
    this.parentContext.removeNode(node, options)
  }

  note(label: string): void {
    this.parentContext.note(label)
  }

  /** @param innerPart The path of the protocol nested in this one that emitted the output. */
  output(value: AnyMessage, innerPart = ''): void {
    const { kind, id } = this.name
    const path = id === '' ? kind : `${kind}/${id}`
    const parent: Pick<PartContext, 'output'> = this.parentContext
    parent.output(value, innerPart === '' ? path : `${path}/${innerPart}`)
  }

  measure(name: string, value: number, unit?: string): void {
    this.parentContext.measure(name, value, unit)
  }

  invoke(input: unknown): number {
    return this.parentContext.invoke(input)
  }

  complete(operation: number, output?: unknown): void {
    this.parentContext.complete(operation, output)
  }

  fail(operation: number, reason?: unknown): void {
    this.parentContext.fail(operation, reason)
  }

  isTransferring(connection: Connection): boolean {
    return isTransferring(this.parentContext, connection)
  }

  isSameKind(node: NodeId): boolean {
    return (this.parentContext as Context & SameKindCheck).isSameKind(node)
  }

  isDeclaredWithSameKind(node: NodeId): boolean {
    return (this.parentContext as Context & SameKindCheck).isDeclaredWithSameKind(node)
  }

  /**
   * Nodes of the same kind run the same protocol and get envelopes. Other nodes get the bare
   * message.
   */
  private runsSameProtocol(to: NodeId | Connection): boolean {
    return this.isSameKind(isConnection(to) ? getPeer(to, this.self) : to)
  }

  private wrap(message: AnyMessage): PartMessage {
    const { kind, id } = this.name
    const type = `${kind}.${message?.type}`
    return id === '' ? { type, message } : { type, part: id, message }
  }
}

/** The return address of the parent node, or `null` if the protocol runs as a node of its own. */
export function getParentAddress(ctx: Pick<Context, 'self'>): PartCaller | null {
  return ctx instanceof PartContext ? { node: ctx.self, call: 0, asker: 'holder' } : null
}

/** Combines an instance id and a timer key. Ids never contain spaces. */
export function encodeTimerKey(id: string, key: string): string {
  return key === '' ? id : `${id} ${key}`
}

/** The inverse of {@link encodeTimerKey}. */
export function decodeTimerKey(text: string): readonly [id: string, key: string] {
  const space = text.indexOf(' ')
  return space < 0 ? [text, ''] : [text.slice(0, space), text.slice(space + 1)]
}
