import type { Random } from '../kernel/random.ts'
import type {
  AnyMessage,
  Context,
  MessageOfType,
  NodeId,
  ProgramContext,
  Suspension,
  Synced,
} from './context.ts'
import type { WorkloadContext } from './definition.ts'
import type { AnyPart } from './parts/part.ts'
import type { Sizes } from './sizes.ts'
import type { Pool } from './work.ts'

/** The fields common to the arguments of `defineNode` and `defineProgram`. */
export interface CommonSpec<State, Options, Operation = unknown> {
  /**
   * The valid option names. If given, any other key is a `UsageError` that suggests the closest
   * name. By default, options are not checked.
   */
  readonly options?: readonly (keyof Options & string)[]
  /** The state of a node that has never run. */
  readonly initial: (options: Options, self: NodeId) => State
  /**
   * The state fields that survive a crash. They become durable before the messages of the handler
   * that wrote them are sent.
   */
  readonly persistent?:
    | readonly (keyof State & string)[]
    | ((options: Options) => readonly (keyof State & string)[])
  /**
   * Persistent arrays or records whose entries are added and removed but never mutated, such as a
   * log. When disk writes take time or can fail, these entries are frozen and compared by identity,
   * whereas other persistent fields are compared deeply after each handler.
   */
  readonly entries?: readonly (keyof State & string)[]
  /**
   * Like `entries`, but paths may be nested: `['log', 'topics.*.records']`. Long arrays and records
   * are tracked without this; declaring them saves copying their entries.
   */
  readonly logs?: readonly ((keyof State & string) | `${keyof State & string}.${string}`)[]
  /**
   * For a node whose initial state includes on-disk data: removes that data from the initial state
   * after a disk wipe.
   */
  readonly wiped?: (state: State) => void
  /** The concurrency and queue limits for `ctx.work`. */
  readonly pool?: Pool | ((options: Options) => Pool)
  /**
   * Marks the node as a client of the system under test. Fault generators do not target clients.
   * @defaultValue false
   */
  readonly client?: boolean
  /**
   * The state fields that diagrams show: the node's role, and its term, ballot or view number. By
   * default, conventional field names are detected.
   */
  readonly lane?: readonly [role: keyof State & string, epoch?: keyof State & string]
  /**
   * Generates the node's workload. It is stored with the run's other inputs, so that
   * individual operations can be removed to minimize a failure.
   */
  readonly operations?: (
    options: Options,
    random: Random,
    context: WorkloadContext,
  ) => readonly NoInfer<Operation>[]
}

/**
 * A handler of a node whose message types are not declared. TypeScript narrows the message to the
 * handler's name, and accepts a narrower parameter only for a method.
 */
type UndeclaredHandler<State, Message, Ctx> = {
  handle(state: State, message: Message, ctx: Ctx): void
}['handle']

/**
 * The argument of `defineNode`: handlers that mutate `state` in place and perform side effects
 * through `ctx`.
 */
export interface NodeParts<
  State,
  Message extends AnyMessage,
  Options,
  Timeout extends string,
  Completion extends string,
  Operation = unknown,
> extends CommonSpec<State, Options, Operation> {
  /**
   * Wire sizes in bytes by message type: `{ block: megabytes(64) }`.
   * @defaultValue the length of the message's JSON
   */
  readonly sizes?: Sizes<Message>
  /** Runs at the start and after every restart. */
  readonly boot?: (
    state: State,
    ctx: Context<Message, Options, Timeout, Completion, Operation>,
  ) => void
  /** Message handlers by type. Messages without a handler are ignored and counted. */
  readonly on?: {
    readonly [T in Message['type']]?: string extends T
      ? UndeclaredHandler<State, Message, Context<Message, Options, Timeout, Completion, Operation>>
      : (
          state: State,
          message: MessageOfType<Message, T>,
          ctx: Context<Message, Options, Timeout, Completion, Operation>,
        ) => void
  }
  /** Timer handlers by name. `key` is the key the timer was set with, or `''`. */
  readonly timeout?: {
    readonly [T in Timeout]: (
      state: State,
      ctx: Context<Message, Options, Timeout, Completion, Operation>,
      key: string,
    ) => void
  }
  /**
   * The timers that follow the monotonic clock (`ctx.steadyNow`) instead of the wall clock
   * (`ctx.now`).
   */
  readonly steady?: readonly Timeout[]
  /** Handlers for fsync completions. */
  readonly disk?: {
    readonly [C in Completion]: (
      state: State,
      synced: Synced,
      ctx: Context<Message, Options, Timeout, Completion, Operation>,
    ) => void
  }
  /**
   * Runs when a message with detected corruption arrives. Without this handler, such messages are
   * dropped.
   */
  readonly corrupted?: (
    state: State,
    ctx: Context<Message, Options, Timeout, Completion, Operation>,
  ) => void
  /**
   * Protocols embedded in this node, such as Raft inside a broker, created with `part` or `parts`.
   */
  readonly parts?: readonly AnyPart[]
}

/**
 * The argument of `defineProgram`: a generator that blocks with `yield*`. A crash abandons it
 * without running `finally` blocks, like a power loss. A restart runs it from the beginning.
 */
export interface ProgramParts<State, Message extends AnyMessage, Options, Operation = unknown>
  extends CommonSpec<State, Options, Operation> {
  /**
   * Wire sizes in bytes by message type: `{ block: megabytes(64) }`. Defaults to the length of the
   * message's JSON.
   */
  readonly sizes?: Sizes<Message>
  /**
   * Whether sleeps and timeouts follow the monotonic clock (`ctx.steadyNow`) instead of `ctx.now`.
   * @defaultValue false
   */
  readonly steady?: boolean
  /** The node's main routine, started at each boot. */
  readonly run: (
    state: State,
    ctx: ProgramContext<Message, Options, Operation>,
  ) => Generator<Suspension, void, unknown>
}

/**
 * The argument of `defineProgram` for a node that repeats one round. No local variable outlives a
 * round, so `verify` recognizes a state that recurs, and needs no bound on the number of rounds.
 */
export interface LoopParts<State, Message extends AnyMessage, Options, Operation = unknown>
  extends Omit<ProgramParts<State, Message, Options, Operation>, 'run'> {
  /**
   * One round. It is started at each boot, and again whenever it returns anything but `false`. A
   * round that is repeated must have waited.
   */
  readonly loop: (
    state: State,
    ctx: ProgramContext<Message, Options, Operation>,
  ) => Generator<Suspension, unknown, unknown>
  readonly run?: never
}

/** A generator node has either `run` or `loop`. */
export type GeneratorParts<State, Message extends AnyMessage, Options, Operation = unknown> =
  | (ProgramParts<State, Message, Options, Operation> & { readonly loop?: never })
  | LoopParts<State, Message, Options, Operation>
