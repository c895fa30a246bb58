import { UsageError } from '../../kernel/errors.ts'
import * as is from '../../options/checks.ts'
import type { AnyMessage, Context } from '../context.ts'
import type { NodeDefinition, NodeFactory, NodeSpec } from '../definition.ts'
import { composeDefinition } from './compose-definition.ts'
import { withAsker } from './part-context.ts'
import { PartKind } from './part-kind.ts'
import { getTaskQueue } from './task-queue.ts'

/** The context of any node, whatever its message and timer types. */
type AnyContext = Pick<Context<never>, 'self' | 'options' | 'caller'>

/** The private key under which a part stores its `PartKind`. */
const partKindKey = Symbol('kind of part')
/** A part carries the code that nests it, so that a bundle without parts leaves that code out. */
const composeKey = Symbol('compose')

/** A nested protocol, as listed in a definition's `parts`. */
export interface AnyPart {
  readonly [partKindKey]: PartKind
  readonly [composeKey]: typeof composeDefinition
}

/**
 * The options of `part` and `parts`: a parent node's configuration and callbacks for a nested
 * protocol (a "part"). `Answer` is the type of the protocol's replies, `About` of the correlation
 * value, and `Given` of an instance's creation argument.
 */
export interface PartParts<State, Ctx, PartState, PartOptions, Answer, About, Options, Given> {
  /**
   * Computes the protocol's options from the node's, the instance id and the instance's creation
   * argument.
   */
  readonly options?: (options: Options, id: string, given: Given) => PartOptions
  /** Called when the protocol replies to `ask`. `about` is the correlation value given to `ask`. */
  readonly answered?: (state: State, answer: Answer, ctx: Ctx, about: About, id: string) => void
  /**
   * Called after each event that the protocol handles, so that the node can react to its new state.
   */
  readonly changed?: (state: State, part: PartState, ctx: Ctx, id: string) => void
}

/** A nested protocol with exactly one instance per node. */
export interface Part<PartState> extends AnyPart {
  /** Returns the protocol's state within the node's state. */
  at(state: object): PartState
  /**
   * Sends the protocol a request from the parent node. The reply goes to the `answered` callback
   * together with `about`, a correlation value that must be plain data.
   */
  ask<Message extends AnyMessage>(
    state: object,
    ctx: AnyContext,
    message: Message,
    about?: unknown,
  ): void
  /**
   * Forwards a message as if the current sender had sent it to the protocol, which replies
   * directly.
   */
  pass<Message extends AnyMessage>(state: object, ctx: AnyContext, message: Message): void
}

/**
 * A nested protocol with any number of named instances per node. An instance communicates with
 * those of the same name on other nodes.
 */
export interface Parts<PartState, Given> extends AnyPart {
  /** Lists the node's instance ids in creation order. */
  ids(state: object): string[]
  /** Returns an instance's state; `undefined` if there is no such instance. */
  at(state: object, id: string): PartState | undefined
  /**
   * Creates an instance, which boots after the current handler.
   * @throws UsageError if the id is taken.
   */
  add(state: object, ctx: AnyContext, id: string, given?: Given): void
  /** Removes an instance with its state and timers. Does nothing if it does not exist. */
  remove(state: object, ctx: AnyContext, id: string): void
  /** Like {@link Part.ask}. A missing instance never replies. */
  ask<Message extends AnyMessage>(
    state: object,
    ctx: AnyContext,
    id: string,
    message: Message,
    about?: unknown,
  ): void
  /** Like {@link Part.pass}, for the instance `id`. */
  pass<Message extends AnyMessage>(
    state: object,
    ctx: AnyContext,
    id: string,
    message: Message,
  ): void
}

const handlerShape = { options: is.callback(), answered: is.callback(), changed: is.callback() }

/**
 * Nests a protocol in another node kind. Its messages, timers and files are prefixed with `name`,
 * as in `quorum.appendEntries`.
 * @example
 * const quorum = part('quorum', raft)
 * const server = defineNode('server', { initial: () => ({}), parts: [quorum] })
 */
export function part<
  PartState,
  PartOptions,
  State = never,
  Ctx = never,
  Answer = never,
  About = never,
  Options = never,
>(
  name: string,
  node: NodeFactory<PartState, PartOptions>,
  parts: PartParts<State, Ctx, PartState, PartOptions, Answer, About, Options, undefined> = {},
): Part<PartState> {
  is.options(handlerShape)(parts, `the part '${name}'`)
  const kind = createPartKind('part', name, node, [''], parts)
  const { ask, pass } = createSenders(kind)
  return {
    [partKindKey]: kind,
    [composeKey]: composeDefinition,
    // `kind.of` returns the instances by id; a single one has the id `''`.
    at: (state) => kind.of(state)['']!.state as PartState,
    ask: (state, ctx, message, about) => ask(state, ctx, '', message, about),
    pass: (state, ctx, message) => pass(state, ctx, '', message),
  }
}

/**
 * Nests a protocol with named instances that are added and removed at run time, such as one
 * consensus group per key range.
 */
export function parts<
  PartState,
  PartOptions,
  State = never,
  Ctx = never,
  Answer = never,
  About = never,
  Options = never,
  Given = undefined,
>(
  name: string,
  node: NodeFactory<PartState, PartOptions>,
  options: PartParts<State, Ctx, PartState, PartOptions, Answer, About, Options, Given> & {
    /** The ids of the instances that exist from the start. */
    readonly initial?: readonly string[]
    /**
     * Called when a message arrives for an unknown instance, which the callback may then create.
     */
    readonly missing?: (state: State, id: string, ctx: Ctx) => void
  } = {},
): Parts<PartState, Given> {
  is.options({ ...handlerShape, initial: is.list(is.anything), missing: is.callback() })(
    options,
    `the parts '${name}'`,
  )
  const { initial = [], ...parts } = options
  for (const id of initial) validateId(name, id)
  const kind = createPartKind('parts', name, node, initial, parts)
  return {
    [partKindKey]: kind,
    [composeKey]: composeDefinition,
    ids: (state) => Object.keys(kind.of(state)),
    at: (state, id) => kind.of(state)[id]?.state as PartState | undefined,
    add(state, ctx, id, given) {
      validateId(name, id)
      const instances = kind.of(state)
      if (instances[id] !== undefined)
        throw new UsageError(
          `Expected each of the parts '${name}' to have a name of its own, got '${id}' twice.`,
        )
      const { self, options } = toContext(ctx)
      instances[id] = kind.createInitial(id, given, options, self)
      getTaskQueue(toContext(ctx), name).push(() => kind.boot(state, toContext(ctx), id))
    },
    remove(state, ctx, id) {
      const instances = kind.of(state)
      if (instances[id] === undefined) return
      // `silence` cancels the instance's timers.
      kind.silence(toContext(ctx), id, instances[id])
      delete instances[id]
    },
    ...createSenders(kind),
  }
}

/** @throws UsageError if an item was not created by `part` or `parts`. */
export function addParts(parent: NodeDefinition, listed: readonly AnyPart[]): NodeDefinition {
  const kinds = listed.map((part) => {
    const kind = part?.[partKindKey]
    if (kind === undefined)
      throw new UsageError(
        `Expected parts of the node '${parent.kind}' to list what part(…) and parts(…) return, got ${String(part)}.`,
      )
    return kind
  })
  return listed[0]?.[composeKey](parent, kinds) ?? parent
}

function createPartKind(
  functionName: string,
  name: string,
  node: NodeFactory<unknown, never>,
  initial: readonly string[],
  handlers: object,
): PartKind {
  if (typeof name !== 'string' || !/^[^\s./]+$/.test(name))
    throw new UsageError(
      `Expected ${functionName}(name, …) with a name without spaces, dots and slashes, got ${JSON.stringify(name)}.`,
    )
  const { definition, kind } = node ?? {}
  if (definition === undefined)
    throw new UsageError(
      `Expected ${functionName}('${name}', node) with what defineNode returns, such as raft, got ${kind === undefined ? String(node) : `a '${kind}' without its definition`}.`,
    )
  if (definition.run !== null || definition.isReal || definition.isExternal)
    throw new UsageError(
      `Expected ${functionName}('${name}', node) with a node made by defineNode, as parts have handlers, got the program '${kind}'.`,
    )
  const createSpec = node as unknown as (options: unknown) => NodeSpec
  return new PartKind(name, definition, createSpec, initial, { options: () => ({}), ...handlers })
}

/** Creates the methods that queue a message for an instance of a part. */
function createSenders(kind: PartKind): Pick<Parts<unknown, unknown>, 'ask' | 'pass'> {
  const enqueue: PartKind['handle'] = (state, ctx, id, message, caller) => {
    getTaskQueue(ctx, kind.name).push(() => kind.handle(state, ctx, id, message, caller))
  }
  return {
    // `asker: 'holder'` marks the parent node as the requester, which routes the reply to its
    // `answered` callback.
    ask: (state, ctx, id, message, about) =>
      enqueue(state, toContext(ctx), id, message, {
        node: ctx.self,
        call: 0,
        asker: 'holder',
        about,
      }),
    pass: (state, ctx, id, message) =>
      enqueue(state, toContext(ctx), id, message, withAsker(ctx.caller, 'other')),
  }
}

function toContext(ctx: AnyContext): Context {
  return ctx as unknown as Context
}

function validateId(name: string, id: string): void {
  if (typeof id !== 'string' || !/^[^\s/]+$/.test(id))
    throw new UsageError(
      `Expected each of the parts '${name}' to have a name without spaces and slashes, got ${JSON.stringify(id)}.`,
    )
}
