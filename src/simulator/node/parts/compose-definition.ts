import { fromKeys, mapValues } from '../../data/collections.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { AnyMessage, Context, Synced } from '../context.ts'
import type { NodeDefinition, PartInstance } from '../definition.ts'
import { ignore } from '../ignore.ts'
import type { PartMessage } from './part-context.ts'
import type { ParentState, PartKind } from './part-kind.ts'
import { getRecognizer, shareAmongParts } from './shared-messages.ts'
import { runWithTaskQueue } from './task-queue.ts'

type MessageSize = NodeDefinition['sizes'] extends ReadonlyMap<string, infer Size> ? Size : never
type Handler = (state: unknown, ...rest: never[]) => unknown

/** Maps each wrapper to the user's handler. */
const originalHandlers = new WeakMap<object, unknown>()

/** Records the user's handler behind a wrapper, and returns the wrapper. */
export function linkToHandler<Wrapper extends object>(wrapper: Wrapper, handler: unknown): Wrapper {
  originalHandlers.set(wrapper, unwrapHandler(handler))
  return wrapper
}

/** Returns the user's handler behind a wrapper, for finding its source location. */
export function unwrapHandler(handler: unknown): unknown {
  return originalHandlers.get(handler as object) ?? handler
}

/**
 * Extends a node definition with nested protocols ("parts"), such as Raft inside a broker. Their
 * messages, timers and files are prefixed with the protocol's name, and routed by that prefix.
 * @throws UsageError if two protocols, or a protocol and the node, share a name.
 */
export function composeDefinition(
  parent: NodeDefinition,
  kinds: readonly PartKind[],
): NodeDefinition {
  const { kind, boot, corrupted } = parent
  const names = kinds.map(({ name }) => name)
  const duplicate = names.find((name, index) => names.indexOf(name) < index)
  if (duplicate !== undefined)
    throw new UsageError(
      `Expected each part of the node '${kind}' to have a name of its own, got '${duplicate}' twice.`,
    )
  const on = new Map(wrapHandlers(parent.on))
  const timeout = new Map(wrapHandlers(parent.timeout))
  const disk = new Map(wrapHandlers(parent.disk))
  for (const part of kinds) {
    const { definition, name } = part
    for (const [type, handler] of definition.on)
      addHandler(
        on,
        `${name}.${type}`,
        handler,
        (state: unknown, message: AnyMessage, ctx: Context) =>
          runWithTaskQueue(ctx, () => part.deliver(state, message as PartMessage, ctx)),
      )
    for (const [timer, handler] of definition.timeout)
      addHandler(
        timeout,
        `${name}.${timer}`,
        handler,
        (state: unknown, ctx: Context, key: string) =>
          runWithTaskQueue(ctx, () => part.timeout(state, ctx, timer, key)),
      )
    for (const [completion, handler] of definition.disk)
      addHandler(
        disk,
        `${name}.${completion}`,
        handler,
        (state: unknown, synced: Synced, ctx: Context) =>
          runWithTaskQueue(ctx, () => part.synced(state, ctx, completion, synced)),
      )
  }
  // Messages from other node kinds, such as a server's replies to a nested client, have no prefix;
  // `hear` delivers them.
  for (const [type, part] of listUnambiguousTypes(kinds))
    if (!on.has(type))
      addHandler(
        on,
        type,
        part.definition.on.get(type),
        (state: unknown, message: AnyMessage, ctx: Context) =>
          runWithTaskQueue(ctx, () => part.hear(state, message, ctx)),
      )
  for (const part of kinds.filter(({ isSingle }) => isSingle)) addSharedHandlers(on, part)
  return {
    ...parent,
    // A part's messages to other kinds of node have no prefix.
    sizes: new Map([
      ...kinds.flatMap(({ definition }) => [...definition.sizes]),
      ...parent.sizes,
      ...kinds.flatMap(listPrefixedSizes),
    ]),
    initial(options, self) {
      const state = parent.initial(options, self)
      if ('parts' in state)
        throw new UsageError(
          `Expected the state of the node '${kind}' not to have a field named 'parts', which is reserved for nested protocols; rename it.`,
        )
      // `part.initial` lists the instances that exist from the start.
      const createInitial = (part: PartKind) =>
        fromKeys(part.initial, (id) => part.createInitial(id, undefined, options, self))
      state.parts = Object.fromEntries(kinds.map((part) => [part.name, createInitial(part)]))
      return state
    },
    persistent: (options) => [...parent.persistent(options), 'parts'],
    logs: [
      ...parent.logs,
      ...kinds.flatMap(({ name, definition }) =>
        definition.logs.map((path) => ['parts', name, '*', 'state', ...path]),
      ),
    ],
    on: on as unknown as NodeDefinition['on'],
    timeout: timeout as unknown as NodeDefinition['timeout'],
    /** Whether a timer follows the monotonic clock. */
    steady(timer) {
      const part = kinds.find(({ name }) => timer.startsWith(`${name}.`))
      return part === undefined
        ? parent.steady(timer)
        : part.definition.steady(timer.slice(part.name.length + 1))
    },
    disk: disk as unknown as NodeDefinition['disk'],
    // The parent boots first, and its requests to nested protocols are queued until they have
    // booted.
    boot: registerWrapper(boot ?? emptyBootHandler, (state, ctx) =>
      runWithTaskQueue(ctx, () => {
        // `part.of` returns the protocol's instances, by id.
        const instances = kinds.flatMap((part) =>
          Object.keys(part.of(state)).map((id) => [part, id] as const),
        )
        boot?.(state, ctx)
        for (const [part, id] of instances) part.boot(state, ctx, id)
      }),
    ),
    corrupted:
      corrupted &&
      registerWrapper(corrupted, (state, ctx) =>
        runWithTaskQueue(ctx, () => corrupted(state, ctx)),
      ),
    // Crash handling for the nested protocols: `shed` drops their volatile fields, `revive` resets
    // those to initial values, and `inUse` lists the persistent fields that have changed. `kept`
    // and `revived` do the first two for one instance.
    holding: {
      kinds,
      shed: (state, options) => ({
        ...state,
        parts: mapInstances(state, kinds, (part, id, instance) => part.kept(id, instance, options)),
      }),
      revive(state, options, self) {
        state.parts = mapInstances(state, kinds, (part, id, instance) =>
          part.revived(id, instance, options, self),
        )
      },
      inUse(state, options, self) {
        const fields = kinds.flatMap((part) =>
          Object.entries(part.of(state)).flatMap(([id, instance]) =>
            part.inUse(id, instance, options, self).map((field) => `${part.name}.${field}`),
          ),
        )
        return [...new Set(fields)]
      },
    },
  }
}

function emptyBootHandler(): void {}

/** Lists the message types that exactly one singleton nested protocol handles. */
function listUnambiguousTypes(kinds: readonly PartKind[]): [type: string, part: PartKind][] {
  const handled = kinds
    .filter(({ isSingle }) => isSingle)
    .flatMap((part) =>
      [...part.definition.on]
        .filter(([, handler]) => getRecognizer(handler) === undefined)
        .map(([type]): [string, PartKind] => [type, part]),
    )
  return handled.filter(([type]) => handled.filter(([other]) => other === type).length === 1)
}

/**
 * For message types that several parts share: delivers each message to every part whose recognizer
 * (a predicate) accepts it.
 */
function addSharedHandlers(on: Map<string, Handler>, part: PartKind): void {
  for (const [type, handler] of part.definition.on) {
    const recognizes = getRecognizer(handler)
    if (recognizes === undefined) continue
    const previous = on.get(type) as ((...args: unknown[]) => void) | undefined
    const isPreviousShared = getRecognizer(previous) !== undefined
    const route = (state: unknown, message: AnyMessage, ctx: Context) => {
      const isRecognized = recognizes(message)
      if (isPreviousShared || !isRecognized) previous?.(state, message, ctx)
      if (isRecognized) runWithTaskQueue(ctx, () => part.hear(state, message, ctx))
    }
    on.set(type, shareAmongParts(registerWrapper(handler, route), recognizes))
  }
}

/** Lists a nested protocol's message sizes under their prefixed types. */
function listPrefixedSizes({ name, definition }: PartKind): [string, MessageSize][] {
  return [...definition.sizes].map(([type, size]) => [
    `${name}.${type}`,
    typeof size === 'function' ? (message) => size((message as PartMessage).message) : size,
  ])
}

function mapInstances(
  state: Readonly<Record<string, unknown>>,
  kinds: readonly PartKind[],
  transform: (part: PartKind, id: string, instance: PartInstance) => PartInstance,
): ParentState['parts'] {
  return Object.fromEntries(
    kinds.map((part) => [
      part.name,
      mapValues(part.of(state), (instance, id) => transform(part, id, instance)),
    ]),
  )
}

/** Wraps the parent's handlers so that they drain the task queue. */
function wrapHandlers(handlers: ReadonlyMap<string, Handler>): [string, Handler][] {
  return [...handlers].map(([name, handler]) => [
    name,
    // `ctx` is the second argument of timer handlers, and the third of the others.
    registerWrapper(handler, (state: unknown, second: unknown, third: unknown) => {
      const ctx = (typeof third === 'object' ? third : second) as Context
      return runWithTaskQueue(ctx, () =>
        (handler as (...args: unknown[]) => unknown)(state, second, third),
      )
    }),
  ])
}

function addHandler(
  handlers: Map<string, Handler>,
  name: string,
  original: unknown,
  handler: (...args: never[]) => void,
): void {
  if (handlers.has(name))
    throw new UsageError(
      `Expected handler names that differ from those of the node's parts, got '${name}'; rename it.`,
    )
  handlers.set(name, registerWrapper(original, handler as Handler))
}

function registerWrapper<Wrapper extends object>(original: unknown, wrapper: Wrapper): Wrapper {
  if (original === ignore) return original as Wrapper
  originalHandlers.set(wrapper, unwrapHandler(original))
  return wrapper
}
