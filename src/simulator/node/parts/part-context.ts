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
import type { NodeSpec, PartInstance } from '../definition.ts'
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
type CallerKind = 'part' | 'holder' | 'other'

/** A return address within a nested protocol. It is plain data, so it can be stored. */
interface PartCaller extends Caller {
  /** Where the request came from, which determines how the reply is routed. */
  readonly asker: CallerKind
  /** A correlation value from the parent, passed back with the reply. */
  readonly about?: unknown
}

/** Gives a nested protocol's messages and timers their names in the parent node. */
export class PartPrefix {
  /** The protocol's name within the node. */
  readonly name: string
  private readonly prefixed = new Map<string, string>()

  /** @param names The protocol's message types and timers. */
  constructor(name: string, names: Iterable<string>) {
    this.name = name
    // A string that has been a property key is flat and hashed, unlike a new concatenation.
    for (const each of names) this.prefixed.set(each, Object.keys({ [`${name}.${each}`]: 0 })[0]!)
  }

  add(name: string): string {
    return this.prefixed.get(name) ?? `${this.name}.${name}`
  }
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
  /**
   * Lists the declared nodes of this node's kind, itself included, whether present or not. Like a
   * configuration file, the list is the same on every node and at every start.
   */
  listSameKindDeclarations(): (readonly [NodeId, NodeSpec])[]
}

/** What a nested protocol's context needs of the protocol's `PartKind`. */
export interface PartOwner {
  readonly prefix: PartPrefix
  /** Called when an instance replies to a request from its parent node. */
  replyToParent(
    parentState: unknown,
    parentContext: Context,
    id: string,
    reply: AnyMessage,
    correlation: unknown,
  ): void
}

const noOperations: readonly unknown[] = Object.freeze([])

/**
 * The `ctx` of a nested protocol. It lets the protocol act like a node whose peers are the same
 * instance on other nodes. Messages, timers and files are prefixed with its name to separate them
 * from those of other protocols.
 */
export class PartContext implements Context, RoutedConnect, SameKindCheck {
  readonly options: unknown
  /** Always empty: the workload belongs to the parent node. */
  readonly operations = noOperations
  readonly caller: PartCaller
  private readonly owner: PartOwner
  /** The instance id; `''` for a singleton. */
  private readonly id: string
  private readonly instance: PartInstance
  private readonly parentState: unknown
  private readonly parentContext: Context & RoutedConnect & SameKindCheck

  constructor(
    owner: PartOwner,
    id: string,
    instance: PartInstance,
    options: unknown,
    caller: PartCaller,
    parentState: unknown,
    parentContext: Context,
  ) {
    this.owner = owner
    this.id = id
    this.instance = instance
    this.options = options
    this.caller = caller
    this.parentState = parentState
    this.parentContext = parentContext as typeof this.parentContext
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
    const folder = this.path
    return {
      append: (file, bytes) => disk.append(`${folder}/${file}`, bytes),
      write: (file, offset, bytes) => disk.write(`${folder}/${file}`, offset, bytes),
      read: (file) => disk.read(`${folder}/${file}`),
      fsync: (file, completion) =>
        disk.fsync(`${folder}/${file}`, this.owner.prefix.add(completion)),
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

  broadcast(message: AnyMessage, to = this.peers): void {
    if (to.every((node) => this.runsSameProtocol(node)))
      this.parentContext.broadcast(this.wrap(message), to)
    else for (const node of to) this.send(node, message)
  }

  /** The notices are the messages that each side receives when the connection ends. */
  connect(to: NodeId, localNotice = disconnected, remoteNotice = disconnected): Connection {
    const remote = this.runsSameProtocol(to) ? this.wrap(remoteNotice) : remoteNotice
    return this.parentContext.connect(to, this.wrap(localNotice), remote)
  }

  close(connection: Connection): void {
    this.parentContext.close(connection)
  }

  reply(message: AnyMessage): void {
    this.replyTo(this.caller, message)
  }

  replyTo(caller: Caller, message: AnyMessage): void {
    const { asker = 'other', about } = caller as Partial<PartCaller>
    if (asker === 'holder')
      this.owner.replyToParent(this.parentState, this.parentContext, this.id, message, about)
    else this.parentContext.replyTo(caller, asker === 'part' ? this.wrap(message) : message)
  }

  after(delay: Delay | Arrivals, timeout: string, key = ''): void {
    if (key !== '') this.trackKeyedTimer(timeout, key)
    this.parentContext.after(delay, this.owner.prefix.add(timeout), encodeTimerKey(this.id, key))
  }

  cancel(timeout: string, key = ''): void {
    this.parentContext.cancel(this.owner.prefix.add(timeout), encodeTimerKey(this.id, key))
  }

  work(cost: Cost, message: AnyMessage): boolean {
    const envelope: PartMessage = { ...this.wrap(message), caller: this.caller }
    return this.parentContext.work(cost, envelope)
  }

  cancelWork(isUnwanted: (message: AnyMessage) => boolean): number {
    const prefix = this.owner.prefix.add('')
    return this.parentContext.cancelWork((envelope) => {
      const { type, part = '', message } = envelope as PartMessage
      return type.startsWith(prefix) && part === this.id && isUnwanted(message)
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
    const { path } = this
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
    return this.parentContext.isSameKind(node)
  }

  isDeclaredWithSameKind(node: NodeId): boolean {
    return this.parentContext.isDeclaredWithSameKind(node)
  }

  listSameKindDeclarations(): (readonly [NodeId, NodeSpec])[] {
    return this.parentContext.listSameKindDeclarations()
  }

  /** Names the instance in files and outputs. */
  get path(): string {
    const { name } = this.owner.prefix
    return this.id === '' ? name : `${name}/${this.id}`
  }

  /** Lists a keyed timer in the instance, so that removing the instance can cancel it. */
  private trackKeyedTimer(timeout: string, key: string): void {
    const instance = this.instance as { keyed?: (readonly [string, string])[] }
    const keyed = instance.keyed ?? []
    if (!keyed.some(([name, other]) => name === timeout && other === key))
      keyed.push([timeout, key])
    instance.keyed = keyed
  }

  /**
   * Nodes of the same kind run the same protocol and get envelopes. Other nodes get the bare
   * message.
   */
  private runsSameProtocol(to: NodeId | Connection): boolean {
    return this.isSameKind(isConnection(to) ? getPeer(to, this.self) : to)
  }

  private wrap(message: AnyMessage): PartMessage {
    const { id } = this
    const type = this.owner.prefix.add(message?.type)
    return id === '' ? { type, message } : { type, part: id, message }
  }
}

/** The return address of the parent node, or `null` if the protocol runs as a node of its own. */
export function getParentAddress(ctx: Pick<Context, 'self'>): PartCaller | null {
  return ctx instanceof PartContext ? { node: ctx.self, call: 0, asker: 'holder' } : null
}

/** Returns a return address like `caller`, for a request that came from `asker`. */
export function withAsker(caller: Caller, asker: CallerKind): PartCaller {
  // Field by field, because a spread takes many times as long.
  const { node, call } = caller
  return 'about' in caller ? { node, call, asker, about: caller.about } : { node, call, asker }
}

/** Combines an instance id and a timer key. Ids never contain spaces. */
function encodeTimerKey(id: string, key: string): string {
  return key === '' ? id : `${id} ${key}`
}

/** The inverse of {@link encodeTimerKey}. */
export function decodeTimerKey(text: string): readonly [id: string, key: string] {
  const space = text.indexOf(' ')
  return space < 0 ? [text, ''] : [text.slice(0, space), text.slice(space + 1)]
}
