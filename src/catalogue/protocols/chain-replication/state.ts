import type { Applied, LoggedCommand, Replica } from '../../../protocols/problems/sessions.ts'
import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Connection, Context, NodeId } from '../../../simulator/node/context.ts'
import type { NodeParts } from '../../../simulator/node/definition-fields.ts'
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
  /** Incarnation number: how many times the server has started. Persistent. */
  starts: number
  configuration: Configuration | null
  /** The length of the history. Only the resulting state, `replica`, is stored. */
  applied: number
  replica: Replica
  /**
   * The last applied update and the history length before it (`after`); `null` after a state copy.
   * Used only by properties.
   */
  latest: { readonly entry: LoggedCommand; readonly after: number } | null
  /**
   * With `reads: 'any'`, the state after the updates that the tail has acknowledged, i.e. all
   * except `sent`.
   */
  clean: Replica | null
  /** Whether the server has every update that its predecessor would not resend. */
  isComplete: boolean
  /** Whether its predecessor has confirmed that it is in the chain. */
  isAdmitted: boolean
  /**
   * Set if the server first started after the master did, and so may already have been removed. It
   * serves no clients until the master confirms or removes it.
   */
  needsConfirmation?: true
  /**
   * After a late first start, the number of the configuration that removed this server. Cleared on
   * readmission.
   */
  removedIn?: number
  /** The connection from the predecessor. */
  upstream: Connection | null
  /** The connection to the successor's current incarnation (`starts`). */
  downstream: {
    readonly to: NodeId
    readonly starts: number
    readonly connection: Connection
  } | null
  /**
   * The paper's *Sent* list: updates forwarded but not yet acknowledged by the tail (§3.2), each
   * with its response to the client (`answer`).
   */
  sent: (Update & { readonly answer: Applied })[]
}

export type Ctx = Context<ChainMessage, ChainServerOptions, 'heartbeat'>

/** The handlers of some message types, to be spread into the node's `on`. */
export type Handlers = NodeParts<
  ChainServer,
  ChainMessage,
  ChainServerOptions,
  'heartbeat',
  never
>['on']

export function getHeartbeatInterval({
  heartbeat = ms(50),
}: {
  readonly heartbeat?: Micros
}): Micros {
  return heartbeat
}

/** Returns whether the server's current incarnation is in the chain. */
function isMember({ configuration, starts }: ChainServer, self: NodeId): boolean {
  return configuration?.chain.includes(self) === true && configuration.starts[self] === starts
}

export function isHead(state: ChainServer, self: NodeId): boolean {
  return isMember(state, self) && state.configuration?.chain[0] === self
}

/** Returns whether the server is last in the chain and may respond to clients. */
export function isTail(state: ChainServer, self: NodeId): boolean {
  return isUpToDate(state, self) && state.configuration?.chain.at(-1) === self
}

/** Returns whether the server has every update that was acknowledged to a client. */
export function isUpToDate(state: ChainServer, self: NodeId): boolean {
  return isMember(state, self) && state.isAdmitted && state.isComplete
}

/**
 * Returns the next server in the chain or, for the tail, the joining server. Returns `null` until
 * this server is up to date, because it may still lack acknowledged updates.
 */
export function getSuccessor(state: ChainServer, self: NodeId): NodeId | null {
  if (!isUpToDate(state, self)) return null
  const { chain, joining } = state.configuration!
  return chain[chain.indexOf(self) + 1] ?? joining
}

export function getPredecessor({ configuration }: ChainServer, self: NodeId): NodeId | null {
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
