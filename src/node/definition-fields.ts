import type { Random } from '../kernel/random.ts'
import type { AnyMessage, Context, NodeId, ProgramContext, Suspension, Synced } from './context.ts'
import type { Outlook } from './definition.ts'
import type { AnyPart } from './parts/part.ts'
import type { Sizes } from './sizes.ts'
import type { Pool } from './work.ts'

export interface CommonParts<State, Options> {
  /**
   * The names of the node's options. If they are listed, declaring a node with any other key is a
   * `UsageError` that suggests the nearest. By default, options are not checked.
   */
  readonly options?: readonly (keyof Options & string)[]
  /** The state of a node that has never run. */
  readonly initial: (options: Options, self: NodeId) => State
  /** The fields of the state that survive a crash; durable before the messages of the handler that wrote them leave. */
  readonly persistent?:
    | readonly (keyof State & string)[]
    | ((options: Options) => readonly (keyof State & string)[])
  /**
   * Those of the persistent fields that are lists, or records, of entries that are put and taken away as a whole and never
   * changed, such as a log's. Where writing takes time they are frozen, and known by being the same objects; what is in
   * other persistent fields is compared after each handler.
   */
  readonly entries?: readonly (keyof State & string)[]
  /**
   * As `entries`, for lists and records that grow long, also deeper in a persistent field: `['log', 'topics.*.records']`.
   * Where writing takes time or can fail, handlers get a long one as a proxy, so that an event costs as much as it writes.
   * Copy it by `slice()` or `{ ...log }`: `structuredClone` refuses proxies.
   */
  readonly logs?: readonly ((keyof State & string) | `${keyof State & string}.${string}`)[]
  /** For a node that begins with data on its disk: takes that out of the initial state, when the disk is lost. */
  readonly wiped?: (state: State) => void
  /** How much of its work (`ctx.work`) the node does at once, and how much may wait. */
  readonly pool?: Pool | ((options: Options) => Pool)
  /** A client of the system under test, not a part of it: fault generators leave it alone. */
  readonly client?: boolean
  /**
   * What pictures of a run show of the state: the field that says what the node is, such as `role`, and the one that
   * says in which term, ballot or view it is that. Unless told, the usual names are looked for.
   */
  readonly lane?: readonly [role: keyof State & string, epoch?: keyof State & string]
  /** Draws what the node will do; a part of the plan, so that shrinking can take operations away one by one. */
  readonly operations?: (options: Options, random: Random, outlook: Outlook) => readonly unknown[]
}

/** A node as a table of handlers: mutable recipes that change `state` in place and reach the world through `ctx`. */
export interface NodeParts<
  State,
  Message extends AnyMessage,
  Options,
  Timeout extends string,
  Completion extends string,
> extends CommonParts<State, Options> {
  /** As how many bytes the messages count that it sends: `{ block: megabytes(64) }`; as their JSON unless told. */
  readonly sizes?: Sizes<Message>
  /** Runs at the start and after every restart. */
  readonly boot?: (state: State, ctx: Context<Message, Options, Timeout, Completion>) => void
  /** What to do with each type of message; one without a handler is ignored, and counted. */
  readonly on?: {
    readonly [T in Message['type']]?: (
      state: State,
      message: Extract<Message, { readonly type: T }>,
      ctx: Context<Message, Options, Timeout, Completion>,
    ) => void
  }
  /** What to do when a timer runs out; `key` is the one it was set with, or ''. */
  readonly timeout?: {
    readonly [T in Timeout]: (
      state: State,
      ctx: Context<Message, Options, Timeout, Completion>,
      key: string,
    ) => void
  }
  /** The timers that follow the clock that never jumps (`ctx.steadyNow`); the others follow `ctx.now`. */
  readonly steady?: readonly Timeout[]
  /** What to do when an fsync ends. */
  readonly disk?: {
    readonly [C in Completion]: (
      state: State,
      synced: Synced,
      ctx: Context<Message, Options, Timeout, Completion>,
    ) => void
  }
  /** Runs for a message whose damage was detected; without it such messages are dropped. */
  readonly corrupted?: (state: State, ctx: Context<Message, Options, Timeout, Completion>) => void
  /** The protocols that run in the node, as `part` and `parts` make them. */
  readonly parts?: readonly AnyPart[]
}

/**
 * A node as a generator that waits with `yield*`; a crash ends it where it stands, and a restart begins it anew. As the
 * power is gone, no `finally` of a crashed program runs.
 */
export interface ProgramParts<State, Message extends AnyMessage, Options>
  extends CommonParts<State, Options> {
  /** As how many bytes the messages count that it sends: `{ block: megabytes(64) }`; as their JSON unless told. */
  readonly sizes?: Sizes<Message>
  /** Whether its waits and their time-outs follow the clock that never jumps (`ctx.steadyNow`), and not `ctx.now`. */
  readonly steady?: boolean
  /** What the node does from a start to the next crash. */
  readonly run: (state: State, ctx: ProgramContext<Message, Options>) => Generator<Suspension, void, unknown>
}
