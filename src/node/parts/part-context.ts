import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Location } from '../../network/topology.ts'
import type { Arrivals } from '../arrivals.ts'
import { type Connecting, disconnected, isConnection, peerOf } from '../connection.ts'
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

/** A message from a part to the same part of another node. */
export interface PartMessage extends AnyMessage {
  /** Which of several it is for; left out where there is one. */
  readonly part?: string
  readonly message: AnyMessage
  /** Whom the part answers, where the message comes from itself as its work is done. */
  readonly caller?: PartCaller
}

/** Who asked a part: the same part of another node, the node that holds it, or a node that it handed on. */
export type Asker = 'part' | 'holder' | 'other'

/** To whom a part's answer goes; plain data, as the part may keep it. */
export interface PartCaller extends Caller {
  readonly asker: Asker
  /** What the holder asked about, to be known again when the answer comes. */
  readonly about?: unknown
}

/** One part of a node, as its messages, timers and files name it. */
export interface PartName {
  /** What all of its kind are called in the node. */
  readonly kind: string
  /** Which of them it is; '' where there is one. */
  readonly id: string
}

/** What contexts can do besides, for the parts of their nodes. */
export interface Kindred {
  /** Whether a node is this one or of its kind, so that it holds the same parts; told without a list of peers. */
  isKindred(node: NodeId): boolean
}

/** What the context of a part needs of the node. */
export interface PartHolder {
  /** A part answers what its holder has asked. */
  answered(answer: AnyMessage, about: unknown): void
  /** A part sets a timer that has a key. */
  keyed(timeout: string, key: string): void
}

/**
 * What a part reaches the world through: as if it were a node of its own, among parts of its name in other nodes of the kind.
 * Its messages, timers and files bear its name, and so are told from those of its neighbours.
 */
export class PartContext implements Context, Connecting, Kindred {
  readonly options: unknown
  /** What its node is to do is the node's. */
  readonly operations: readonly unknown[] = []
  readonly caller: PartCaller
  private readonly name: PartName
  private readonly outer: Context
  private readonly holder: PartHolder

  constructor(name: PartName, options: unknown, caller: PartCaller, outer: Context, holder: PartHolder) {
    this.name = name
    this.options = options
    this.caller = caller
    this.outer = outer
    this.holder = holder
  }

  get self(): NodeId {
    return this.outer.self
  }

  get nodes(): readonly NodeId[] {
    return this.outer.nodes
  }

  get peers(): readonly NodeId[] {
    return this.outer.peers
  }

  get now(): Micros {
    return this.outer.now
  }

  get steadyNow(): Micros {
    return this.outer.steadyNow
  }

  get random(): Random {
    return this.outer.random
  }

  get from(): NodeId {
    const { node } = this.caller
    return isConnection(node) ? peerOf(node, this.self) : node
  }

  get connection(): Connection {
    const { node } = this.caller
    return isConnection(node) ? node : ''
  }

  get disk(): Disk {
    const { disk } = this.outer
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
    return this.outer.load
  }

  locate(node: NodeId): Location {
    return this.outer.locate(node)
  }

  randomPeer(): NodeId {
    return this.outer.randomPeer()
  }

  send(to: NodeId | Connection, message: AnyMessage): void {
    this.outer.send(to, this.isAmongParts(to) ? this.addressed(message) : message)
  }

  broadcast(message: AnyMessage, to: readonly (NodeId | Connection)[] = this.peers): void {
    if (to.every((node) => this.isAmongParts(node))) this.outer.broadcast(this.addressed(message), to)
    else for (const node of to) this.send(node, message)
  }

  connect(to: NodeId, ending = disconnected, farEnding = disconnected): Connection {
    const far = this.isAmongParts(to) ? this.addressed(farEnding) : farEnding
    return (this.outer as Connecting).connect(to, this.addressed(ending), far)
  }

  close(connection: Connection): void {
    this.outer.close(connection)
  }

  reply(message: AnyMessage): void {
    this.replyTo(this.caller, message)
  }

  replyTo(caller: Caller, message: AnyMessage): void {
    const { asker = 'other', about } = caller as Partial<PartCaller>
    if (asker === 'holder') this.holder.answered(message, about)
    else this.outer.replyTo(caller, asker === 'part' ? this.addressed(message) : message)
  }

  after(delay: Delay | Arrivals, timeout: string, key = ''): void {
    const { kind, id } = this.name
    if (key !== '') this.holder.keyed(timeout, key)
    this.outer.after(delay, `${kind}.${timeout}`, keyOf(id, key))
  }

  cancel(timeout: string, key = ''): void {
    const { kind, id } = this.name
    this.outer.cancel(`${kind}.${timeout}`, keyOf(id, key))
  }

  work(cost: Cost, message: AnyMessage): boolean {
    const asked: PartMessage = { ...this.addressed(message), caller: this.caller }
    return this.outer.work(cost, asked)
  }

  cancelWork(isUnwanted: (message: AnyMessage) => boolean): number {
    const { kind, id } = this.name
    return this.outer.cancelWork((asked) => {
      const { type, part = '', message } = asked as PartMessage
      return type.startsWith(`${kind}.`) && part === id && isUnwanted(message)
    })
  }

  addNode(node: NodeId | NodeKind<unknown>, delay?: Delay): NodeId | null {
    return this.outer.addNode(node, delay)
  }

  removeNode(node: NodeId, options?: Removal): void {
    this.outer.removeNode(node, options)
  }

  note(label: string): void {
    this.outer.note(label)
  }

  measure(name: string, value: number, unit?: string): void {
    this.outer.measure(name, value, unit)
  }

  invoke(input: unknown): number {
    return this.outer.invoke(input)
  }

  complete(operation: number, output?: unknown): void {
    this.outer.complete(operation, output)
  }

  fail(operation: number, reason?: unknown): void {
    this.outer.fail(operation, reason)
  }

  isKindred(node: NodeId): boolean {
    return (this.outer as Context & Kindred).isKindred(node)
  }

  /** Nodes of the same kind hold the same part; to others it speaks as its node does. */
  private isAmongParts(to: NodeId | Connection): boolean {
    return this.isKindred(isConnection(to) ? peerOf(to, this.self) : to)
  }

  private addressed(message: AnyMessage): PartMessage {
    const { kind, id } = this.name
    const type = `${kind}.${message?.type}`
    return id === '' ? { type, message } : { type, part: id, message }
  }
}

/** The node's key of a part's timer: names of parts have no spaces. */
export function keyOf(id: string, key: string): string {
  return key === '' ? id : `${id} ${key}`
}

/** The part that a node's key of a timer is of, and the part's own key. */
export function ofKey(text: string): readonly [id: string, key: string] {
  const space = text.indexOf(' ')
  return space < 0 ? [text, ''] : [text.slice(0, space), text.slice(space + 1)]
}
