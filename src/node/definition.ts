import type { Bytes } from '../kernel/bytes.ts'
import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { AnyMessage, Context, NodeId, NodeKind, ProgramContext, Suspension, Synced } from './context.ts'
import type { Pool } from './work.ts'

/** What `operations` may go by when it draws what a client will do. */
export interface Outlook {
  readonly self: NodeId
  /** The nodes that are there as the run begins. */
  readonly nodes: readonly NodeId[]
  /** When the run ends, µs. */
  readonly until: Micros
}

type ErasedContext = Context & ProgramContext

/** A definition as the engine sees it, its types forgotten. */
export interface NodeDefinition {
  readonly kind: string
  readonly client: boolean
  readonly initial: (options: unknown, self: NodeId) => Record<string, unknown>
  readonly persistent: (options: unknown) => readonly string[]
  readonly entries: readonly string[]
  /** The names that lead to each; `*` is any. */
  readonly logs: readonly (readonly string[])[]
  readonly wiped?: ((state: unknown) => void) | undefined
  readonly pool: (options: unknown) => Pool
  readonly sizes: ReadonlyMap<string, Bytes | ((message: AnyMessage) => Bytes)>
  readonly lane: readonly [role: string, epoch?: string] | null
  readonly operations: ((options: unknown, random: Random, outlook: Outlook) => readonly unknown[]) | null
  readonly boot: ((state: unknown, ctx: ErasedContext) => void) | null
  readonly on: ReadonlyMap<string, (state: unknown, message: unknown, ctx: ErasedContext) => void>
  readonly timeout: ReadonlyMap<string, (state: unknown, ctx: ErasedContext, key: string) => void>
  /** Whether a timer of that name follows the clock that never jumps. */
  readonly steady: (timer: string) => boolean
  readonly disk: ReadonlyMap<string, (state: unknown, synced: Synced, ctx: ErasedContext) => void>
  readonly corrupted: ((state: unknown, ctx: ErasedContext) => void) | null
  readonly run: ((state: unknown, ctx: ErasedContext) => Generator<Suspension, void, unknown>) | null
  /** The protocols that run in it; `null` for none. */
  readonly holding: PartsHeld | null
  /** It runs a real program, whose memory is not in its state: it can't be copied, and its connections are sockets. */
  readonly isReal?: true
  /** Of such a node: has it handle an event of which its program is not told. */
  readonly unheard?: <Result>(handle: () => Result) => Result
}

/** What a node keeps of each part that it holds; a part of its state. */
export interface HeldPart {
  /** The part's own state. */
  readonly state: Record<string, unknown>
  /** What it was made with, if anything: plain data, which survives a crash. */
  readonly given?: unknown
  /** The timers with keys that it has set, lest they outlive it. */
  readonly keyed?: (readonly [timeout: string, key: string])[]
}

/** One kind of nested protocol, as seen by code that inspects a node without running it. */
export interface PartDescriptor {
  readonly name: string
  readonly definition: NodeDefinition
  /** Returns the instances of this kind in the state of the enclosing node, by id. */
  of(state: unknown): Record<string, HeldPart>
  /** Creates the initial state of an instance. */
  unborn(id: string, given: unknown, options: unknown, self: string): HeldPart
}

/** What becomes of the parts that a node holds when it crashes. */
export interface PartsHeld {
  readonly kinds: readonly PartDescriptor[]
  /** A state as it is when all that parts lose in a crash is gone. */
  shed(state: Readonly<Record<string, unknown>>, options: unknown): Record<string, unknown>
  /** Gives parts of which only that was left the rest of their states. */
  revive(state: Record<string, unknown>, options: unknown, self: string): void
  /** The persistent fields of parts that hold something which one that has never run has not, behind the names of their kinds. */
  inUse(state: Readonly<Record<string, unknown>>, options: unknown, self: string): string[]
}

/** One node of a scenario: its definition and its options. */
export interface NodeSpec<State = unknown> extends NodeKind<State> {
  readonly definition: NodeDefinition
  readonly options: unknown
  /** It is not there as the run begins. */
  readonly isLater?: true
}

/** Called with a node's options it gives a `NodeSpec`; given to a property it names the kind. */
export interface NodeFactory<State, Options> extends NodeKind<State> {
  /** What it makes nodes of; one that wraps another has the other's, if it may be a part. */
  readonly definition?: NodeDefinition
  (
    ...options: Record<never, never> extends Options ? [options?: Options] : [options: Options]
  ): NodeSpec<State>
}
