import { type Micros, ms } from '../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import type { Applied, LoggedCommand, Replica } from '../../problems/sessions.ts'
import type { StateMachine } from '../../problems/state-machine.ts'
import type { ChainReplicationBug } from './bugs.ts'
import type { ChainMessage, Configuration, Update } from './messages.ts'

/** The options of a chain server. */
export interface ChainServerOptions {
  /** The `chainMaster`. */
  readonly master: NodeId
  /** The replicated state machine. @defaultValue `keyValueStore` */
  readonly machine?: StateMachine
  /** The interval of heartbeats to the master, in µs. @defaultValue 50 ms */
  readonly heartbeat?: Micros
  /**
   * Which servers answer queries: the tail, or any, as in CRAQ (Terrace & Freedman 2009).
   * @defaultValue 'tail'
   */
  readonly reads?: 'tail' | 'any'
  /** A planted bug. */
  readonly bug?: ChainReplicationBug
}

/** A server of a chain, with its history. */
export interface ChainServer {
  /** How often it has started; on stable storage. */
  starts: number
  configuration: Configuration | null
  /** How many updates of the history it has; they are kept as what they come to. */
  applied: number
  replica: Replica
  /** The update that it applied last, and how many it had before; `null` after a copy. For properties. */
  latest: { readonly entry: LoggedCommand; readonly after: number } | null
  /** Where any server answers queries: the versions that the tail has acknowledged, which is all but `sent`. */
  clean: Replica | null
  /** Whether it has all of the history that nobody would send again. */
  isComplete: boolean
  /** Whether its predecessor has told it that it is in the chain. */
  isAdmitted: boolean
  /** Set from a late first start until the master confirms or removes the server. */
  needsConfirmation?: true
  /** The configuration that showed a late starter its removal, until it is admitted again. */
  removedIn?: number
  upstream: Connection | null
  /** To its successor, as that has started last. */
  downstream: { readonly to: NodeId; readonly starts: number; readonly connection: Connection } | null
  /** *Sent*: passed on, but not acknowledged by the tail (§3.2). */
  sent: (Update & { readonly answer: Applied })[]
}

export type Ctx = Context<ChainMessage, ChainServerOptions, 'heartbeat'>

export function heartbeatOf({ heartbeat = ms(50) }: { readonly heartbeat?: Micros }): Micros {
  return heartbeat
}

/** Whether it takes part in the chain, as it has started last. */
function isMember({ configuration, starts }: ChainServer, self: NodeId): boolean {
  return configuration?.chain.includes(self) === true && configuration.starts[self] === starts
}

export function isHead(state: ChainServer, self: NodeId): boolean {
  return isMember(state, self) && state.configuration?.chain[0] === self
}

/** Whether it is the last of the chain, and may answer. */
export function isTail(state: ChainServer, self: NodeId): boolean {
  const { isAdmitted, isComplete, configuration } = state
  return isMember(state, self) && configuration?.chain.at(-1) === self && isAdmitted && isComplete
}

/** Whether it has whatever any client was told. */
export function isUpToDate(state: ChainServer, self: NodeId): boolean {
  return isMember(state, self) && state.isAdmitted && state.isComplete
}

/**
 * To whom it passes updates: its successor, or for a tail the server that is to come after it. Before its own predecessor has
 * admitted it there may be answers that it knows nothing of, and it passes on nothing.
 */
export function successorOf(state: ChainServer, self: NodeId): NodeId | null {
  if (!isUpToDate(state, self)) return null
  const { chain, joining } = state.configuration!
  return chain[chain.indexOf(self) + 1] ?? joining
}

/** From whom it gets updates. */
export function predecessorOf({ configuration }: ChainServer, self: NodeId): NodeId | null {
  const { chain, joining } = configuration!
  return (joining === self ? chain.at(-1) : chain[chain.indexOf(self) - 1]) ?? null
}

type Handler<Message> = (state: ChainServer, message: Message, ctx: Ctx) => void

/** Drops stale messages: those of former predecessors and incarnations use other connections. */
export function fromPredecessor<Message>(handle: Handler<Message>): Handler<Message> {
  return (state, message, ctx) => {
    if (ctx.connection === state.upstream) handle(state, message, ctx)
  }
}

/** Like `fromPredecessor`, for messages that travel up the chain. */
export function fromSuccessor<Message>(handle: Handler<Message>): Handler<Message> {
  return (state, message, ctx) => {
    if (ctx.connection === state.downstream?.connection) handle(state, message, ctx)
  }
}
