import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { Location } from '../network/topology.ts'
import type { Arrivals } from './arrivals.ts'
import type { Cost, Load } from './work.ts'

/** The name of a node; never numeric-looking, as JavaScript reorders such keys. */
export type NodeId = string

/** A kind of node, by which properties name what they read. */
export interface NodeKind<State> {
  readonly kind: string
  /** Never present: it carries the type of the state. */
  readonly stateType?: State
}

/** What all messages have: a `type`, by which the handler is found. */
export interface AnyMessage {
  readonly type: string
}

/** Indexes a union of messages by `type`: `MessagesByType<PaxosMessage>['promise']` is the promise. */
export type MessagesByType<Union extends AnyMessage> = { [Message in Union as Message['type']]: Message }

/**
 * A connection between two nodes, as TCP gives them: what is sent over it arrives once and in order, until it ends, which
 * each end is told by a message {@link Disconnected}. It is a name such as `n1~n2#3`, the third that n1 has made to n2; a
 * state may hold it, and compare it by `===`.
 */
export type Connection = string

/** How long a timer runs, µs; of a range, a time drawn anew from the node's random stream. */
export type Delay = Micros | readonly [min: Micros, max: Micros]

/** To whom a request is to be answered; plain data, which a node may keep in its state and answer later. */
export interface Caller {
  /** Of a request that came over a connection, the connection. */
  readonly node: NodeId | Connection
  readonly call: number
}

/**
 * A node's files. Writes reach the page cache at once and are seen by reads; only what an fsync has covered
 * survives a crash. Reading and writing hold the node up for the scenario's `storage` latencies.
 */
export interface Disk<Completion extends string = string> {
  /** Writes at the end of the file; false when the disk is full. */
  append(file: string, bytes: Uint8Array): boolean
  /** Writes at an offset in bytes; false when the disk is full. */
  write(file: string, offset: number, bytes: Uint8Array): boolean
  /** The whole file; empty if there is none. */
  read(file: string): Uint8Array
  /** Makes what was written before durable, which takes time: `completion` in the definition's `disk` table tells the end. */
  fsync(file: string, completion: Completion): void
}

/** What is left of a node that is taken away. */
export interface Removal {
  /** Whether it finds its disk as it was, should it be added again; unless told, the disk is gone with it. */
  readonly keepsDisk?: boolean
}

/** How an fsync ended. */
export interface Synced {
  readonly file: string
  /** False when the disk reported an error: what was to be synced must be taken as lost. */
  readonly ok: boolean
}

/** What both handlers and programs reach the world through. */
export interface BaseContext<Message extends AnyMessage = AnyMessage, Options = unknown> {
  /** The node's own name. */
  readonly self: NodeId
  readonly options: Options
  /** Every node that was there as this one last started, in the order of their declaration. */
  readonly nodes: readonly NodeId[]
  /** The other nodes of the same kind. */
  readonly peers: readonly NodeId[]
  /** One of the peers, each as likely: `random.pick(peers)` without a list of them. @throws UsageError when there are none. */
  randomPeer(): NodeId
  /** Where a node stands: `ctx.locate('n2').rack`. @throws UsageError for an unknown node. */
  locate(node: NodeId): Location
  /** The time of day by the node's own clock, µs; it may be off, drift and jump. */
  readonly now: Micros
  /**
   * A clock that only goes forward, µs: it drifts as `now` does, but never jumps. It counts from a moment of the
   * machine's own, so it says nothing to other machines.
   */
  readonly steadyNow: Micros
  /** The node's own random stream. */
  readonly random: Random
  /** What the plan has this node do: what the definition's `operations` drew, less what was shrunk away. */
  readonly operations: readonly unknown[]
  /** How much work the node has: what is being done, and what waits. */
  readonly load: Load
  /**
   * Sends a message to a node, or over a connection; over one that has ended it is lost. It is immutable from here on.
   * @throws UsageError for an unknown node, and for a connection of others.
   */
  send(to: NodeId | Connection, message: Message): void
  /** Sends a message to several nodes, or over several connections: to all peers unless told. */
  broadcast(message: Message, to?: readonly (NodeId | Connection)[]): void
  /**
   * Makes a connection to another node, which hears of it by its first message. Both are told of its end by a message
   * `disconnected`, whoever closes it excepted.
   */
  connect(to: NodeId): Connection
  /** Ends a connection, after what was sent over it; nothing more comes to this node over it. */
  close(connection: Connection): void
  /** Answers a request that was kept; a program's `call` that waits for it gets the message. */
  replyTo(caller: Caller, message: Message): void
  /**
   * Has a node come that the scenario declares with `later`: that of a name, or the first of a kind that has never been
   * there. It starts after `delay`; at once unless told. Its name, or `null` when there is none left to come.
   * @throws UsageError when no such node is declared.
   */
  addNode(node: NodeId | NodeKind<unknown>, delay?: Delay): NodeId | null
  /** Takes a node away, itself too: it stops when this event is over, and does not come back by itself. */
  removeNode(node: NodeId, options?: Removal): void
  /** Marks that something noteworthy happened, for `sometimes`, statistics and the trace. */
  note(label: string): void
  /**
   * Writes down a value, for tables, charts and properties: how long an answer took, how long a queue is. Of times in
   * µs say so, and they are shown as times: `ctx.measure('latency', ctx.now - since, 'µs')`.
   * @throws UsageError when it is no finite number.
   */
  measure(name: string, value: number, unit?: string): void
  /** Records that a client's operation begins; the number names it in `complete` and `fail`. */
  invoke(input: unknown): number
  /** Records that the operation returned. Without this, or `fail`, it stays indeterminate. */
  complete(operation: number, output?: unknown): void
  /** Records that the operation certainly did not take effect. A time-out is no failure: leave it alone. */
  fail(operation: number, reason?: unknown): void
}

/** What a handler reaches the world through, and all it may reach. */
export interface Context<
  Message extends AnyMessage = AnyMessage,
  Options = unknown,
  Timeout extends string = string,
  Completion extends string = string,
> extends BaseContext<Message, Options> {
  /**
   * Who sent the message that is being handled; the node itself in `boot`, `timeout` and `disk` handlers. When work is
   * done, who it was as the work was asked for.
   */
  readonly from: NodeId
  /** The connection over which the message being handled has come; '' when it came without one. */
  readonly connection: Connection
  /** To whom the message being handled is to be answered, for `replyTo`. */
  readonly caller: Caller
  readonly disk: Disk<Completion>
  /** Answers the message that is being handled, over the connection over which it came. */
  reply(message: Message): void
  /**
   * Lets the handler `timeout` run when `delay` has passed on the node's clock: on the one that jumps, unless the
   * definition names the timer under `steady`. A node has one timer for each name, or each pair of name and key:
   * setting it again moves it.
   *
   * Of arrivals, such as `poisson(200)`, it runs when the next one comes. Set so by its own handler, it comes at their rate even
   * where the node was busy or stood still meanwhile.
   */
  after(delay: Delay | Arrivals, timeout: Timeout, key?: string): void
  /** Stops a timer; nothing happens if it is not set. */
  cancel(timeout: Timeout, key?: string): void
  /**
   * Has a core work for `cost` µs, or a time drawn from `exponential({ mean: ms(10) })` or another distribution, or the disk
   * move `{ disk: megabytes(64) }`; then the node handles `message`, one of its
   * own, and `ctx.reply` answers whom it answers now. What finds no core free waits, and the node goes on meanwhile. False
   * when its `pool` lets no more wait.
   */
  work(cost: Cost, message: Message): boolean
  /** Gives up work that is not done yet, by its messages; how many pieces there were. */
  cancelWork(isUnwanted: (message: Message) => boolean): number
}

/** What a program reaches the world through; the waiting verbs are used with `yield*`. */
export interface ProgramContext<Message extends AnyMessage = AnyMessage, Options = unknown>
  extends BaseContext<Message, Options> {
  readonly disk: Omit<Disk, 'fsync'>
  /** Waits `delay` µs of the node's clock; or until the next of some arrivals, such as `poisson(200)`. */
  sleep(delay: Micros | Arrivals): Wait<void>
  /** Sends a request and waits for its answer; `null` when none came within `timeout` µs. */
  call(to: NodeId, message: Message, timeout: Micros): Wait<Message | null>
  /** Sends one request to several nodes and waits for `enough` answers; after `timeout` µs, those that came. */
  gather(
    to: readonly NodeId[],
    message: Message,
    enough: number,
    timeout: Micros,
  ): Wait<{ from: NodeId; message: Message }[]>
  /** Waits for the next message that answers no call; `null` when none came within `timeout` µs (default: ever). */
  receive(timeout?: Micros): Wait<{ from: NodeId; caller: Caller; message: Message } | null>
  /** Makes what was written to a file durable; false when the disk reported an error. */
  fsync(file: string): Wait<boolean>
  /**
   * Waits until a core has worked for `cost` µs, or a time drawn from a distribution, or the disk has moved
   * `{ disk: megabytes(64) }`; false, at once, when the node's `pool` lets no more wait.
   */
  work(cost: Cost): Wait<boolean>
}

/** Something a program waits for. */
export type Wait<Result> = Generator<Suspension, Result, unknown>

/** What a suspended program waits for; made by the context's waiting verbs, read by the engine. */
export type Suspension =
  | { readonly type: 'sleep'; readonly delay: Micros | Arrivals }
  | { readonly type: 'answer'; readonly call: number; readonly timeout: Micros }
  | {
      readonly type: 'answers'
      readonly calls: Set<number>
      readonly enough: number
      readonly timeout: Micros
    }
  | { readonly type: 'receive'; readonly timeout: Micros | null }
  | { readonly type: 'fsync'; readonly file: string }
  | { readonly type: 'work' }
