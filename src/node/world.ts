import { UsageError } from '../kernel/errors.ts'
import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { Location } from '../network/topology.ts'
import type { DiskImage, DiskWorld } from '../storage/disk.ts'
import type { NodeClock } from './clock.ts'
import type { AnyMessage, Connection, Context, Delay, NodeId, NodeKind, ProgramContext } from './context.ts'
import type { NodeDefinition, NodeSpec } from './definition.ts'
import type { IdleWaits } from './idle-waits.ts'
import type { ProgramTape } from './program-tape.ts'
import type { Timers } from './timers.ts'
import type { Load, SettledCost } from './work.ts'

/** The part of a `Host` that its context, its disk and its program use. */
export interface RunningNode {
  readonly world: World
  readonly spec: NodeSpec
  readonly state: Record<string, unknown>
  readonly ctx: Context & ProgramContext & { readonly stream: Random | null }
  readonly timers: Timers
  readonly disk: DiskImage
  readonly clock: NodeClock | null
  readonly localNow: Micros
  readonly program: { readonly tape: ProgramTape | null; readonly waits: IdleWaits; usesDisk(): void } | null
  occupy(time: Micros): void
}

/** What a node needs of the world around it; the simulation provides it. */
export interface World extends DiskWorld {
  readonly now: Micros
  readonly nodes: readonly NodeId[]
  /** Whether programs are written down, so that they can be lived again. */
  readonly rewindable: boolean
  /** Whether it is written down where programs make their waits, to tell the place of a forgotten `yield*`. */
  readonly placesWaits: boolean
  readonly storage: StorageLatencies
  readonly workers: Workers
  /** Says how long timers run instead of what their nodes ask for; `null` when nothing does. */
  readonly timerFates: {
    next(node: NodeId, timer: string, key: string, delay: Micros, span: Delay, now: Micros): Micros
  } | null
  steadyNow(host: RunningNode): Micros
  /**
   * The index of the node that a message is to go to, or a higher number under which it goes over a connection, once.
   * @throws UsageError when there is none of that name.
   */
  address(from: RunningNode, to: NodeId | Connection): number
  /** Makes a connection, of whose end each side is told so; the how many-th it is from that node to that other. */
  connect(from: RunningNode, to: NodeId, ending: AnyMessage, farEnding: AnyMessage): number
  close(from: RunningNode, connection: Connection): void
  /** Where a node stands. @throws UsageError when there is none of that name. */
  locate(from: RunningNode, node: NodeId): Location
  /** Has a node come after a delay, µs; its index, or −1 when there is none left to come. @throws UsageError when none is declared. */
  addNode(from: RunningNode, node: NodeId | NodeKind<unknown>, delay: Micros): number
  /** Has a node go. @throws UsageError when there is none of that name. */
  removeNode(from: RunningNode, node: NodeId, keepsDisk: boolean): void
  /** `type` is the message's, read by who sends it: where fewer shapes of messages pass, engines find it sooner. */
  send(from: RunningNode, to: number, type: string, message: AnyMessage, call: number): void
  setTimer(host: RunningNode, at: Micros, timer: number): void
  fsync(host: RunningNode, file: string, completion: string): void
  /** Checks a broadcast to the peers of a node that has none. @throws UsageError if it never can. */
  checkEmptyBroadcast(from: RunningNode, message: AnyMessage): void
  newCall(): number
  /** What all nodes of a kind do with messages. */
  handlersOf(spec: NodeSpec): MessageHandlers
  note(host: RunningNode, label: string): void
  /** Shows a line of a real program's output in the journal; neither the hash nor the statistics know of it. */
  print?(host: RunningNode, line: string): void
  measure(host: RunningNode, name: string, value: number, unit: string): void
  invoke(host: RunningNode, input: unknown): number
  complete(host: RunningNode, operation: number, output: unknown): void
  fail(host: RunningNode, operation: number, reason: unknown): void
}

/** How long a node's storage holds it up, µs; all zero unless the scenario says so. */
export interface StorageLatencies {
  /** Making persistent fields durable, after each handler that changed one. */
  readonly persist: Micros
  readonly read: Micros
  readonly write: Micros
  /** From the start of an fsync to its completion; the node goes on meanwhile. */
  readonly fsync: Micros
}

export type MessageHandler = NodeDefinition['on'] extends ReadonlyMap<string, infer Handler> ? Handler : never

/** What nodes do with messages, by the number of their type; `undefined` for nothing, or when nobody has looked yet. */
export type MessageHandlers = (MessageHandler | undefined)[]

/** A piece of work that a node asks for. */
export interface Order {
  readonly cost: SettledCost
  /** What the node gets when it is done; `null` for a program, which waits for it. */
  readonly message: AnyMessage | null
  /** Whom the node was serving as it asked, by index, and the number of their call. */
  readonly from: number
  readonly call: number
  /** The connection over which that came, or ''. */
  readonly connection: Connection
}

/** Who does the work of nodes. */
export interface Workers {
  /** Takes on a piece of work; false when no more may wait. */
  take(host: RunningNode, order: Order): boolean
  load(host: RunningNode): Load
  /** Gives up the pieces of a node whose messages are unwanted; how many there were. */
  cancel(host: RunningNode, isUnwanted: (message: AnyMessage) => boolean): number
}

/**
 * Takes on a piece of work for a node; false when no more may wait.
 * @throws UsageError when it takes no time that there is, or the node would not know what to do then.
 */
export function takeOn(host: RunningNode, order: Order): boolean {
  const { cost, message } = order
  const { kind, definition } = host.spec
  const isCost = typeof cost === 'number' ? Number.isSafeInteger(cost) && cost >= 0 : cost?.disk >= 0
  if (!isCost)
    throw new UsageError(
      `Expected ctx.work(cost) at '${kind}' with a time in whole µs, 0 or more (write ms(5), or Math.round(…)), or with { disk: megabytes(64) }, got ${JSON.stringify(cost)}.`,
    )
  if (message !== null && !definition.on.has(message?.type))
    throw new UsageError(
      `Expected ctx.work(cost, message) at '${kind}' with a message that it handles itself when the work is done (${[...definition.on.keys()].join(', ') || 'it handles none'}), got ${JSON.stringify(message)}.`,
    )
  return host.world.workers.take(host, order)
}
