import { UsageError } from '../../kernel/errors.ts'
import type { AnyMessage, Context, Synced } from '../context.ts'
import type { HeldPart, NodeDefinition } from '../definition.ts'
import { ignore } from '../ignore.ts'
import { during } from './agenda.ts'
import type { PartMessage } from './part-context.ts'
import type { Holding, PartKind } from './part-kind.ts'

type SizeOf = NodeDefinition['sizes'] extends ReadonlyMap<string, infer Size> ? Size : never
type Handler = (state: unknown, ...rest: never[]) => unknown

/** Which handler runs in the place of one that stands for it. */
const stoodFor = new WeakMap<object, unknown>()

/** The handler that was written by whoever defined the node or the part, for who looks for its place. */
export function asWritten(handler: unknown): unknown {
  return stoodFor.get(handler as object) ?? handler
}

/**
 * The definition of a node with parts: their messages, timers and files come to it under their names and go on to them.
 * @throws UsageError when two parts, or a part and the node, would share a name.
 */
export function holding(own: NodeDefinition, kinds: readonly PartKind[]): NodeDefinition {
  const { kind, boot, corrupted } = own
  const names = kinds.map(({ name }) => name)
  const twice = names.find((name, index) => names.indexOf(name) < index)
  if (twice !== undefined)
    throw new UsageError(
      `Expected each part of the node '${kind}' to have a name of its own, got '${twice}' twice.`,
    )
  const on = new Map(wrapped(own.on))
  const timeout = new Map(wrapped(own.timeout))
  const disk = new Map(wrapped(own.disk))
  for (const part of kinds) {
    const { definition, name } = part
    for (const [type, handler] of definition.on)
      add(on, `${name}.${type}`, handler, (state: unknown, message: AnyMessage, ctx: Context) =>
        during(ctx, () => part.deliver(state, message as PartMessage, ctx)),
      )
    for (const [timer, handler] of definition.timeout)
      add(timeout, `${name}.${timer}`, handler, (state: unknown, ctx: Context, key: string) =>
        during(ctx, () => part.timeout(state, ctx, timer, key)),
      )
    for (const [completion, handler] of definition.disk)
      add(disk, `${name}.${completion}`, handler, (state: unknown, synced: Synced, ctx: Context) =>
        during(ctx, () => part.synced(state, ctx, completion, synced)),
      )
  }
  // What nodes of other kinds send to a part, as the servers of a client do, bears no name.
  for (const [type, part] of meantForOne(kinds))
    if (!on.has(type))
      add(on, type, part.definition.on.get(type), (state: unknown, message: AnyMessage, ctx: Context) =>
        during(ctx, () => part.hear(state, message, ctx)),
      )
  return {
    ...own,
    sizes: new Map([...own.sizes, ...kinds.flatMap(sizesOf)]),
    initial(options, self) {
      const state = own.initial(options, self)
      if ('parts' in state)
        throw new UsageError(
          `Expected the state of the node '${kind}' to leave the field parts to the parts that it holds; give that of its own another name.`,
        )
      const unborn = (part: PartKind) =>
        Object.fromEntries(part.initial.map((id) => [id, part.unborn(id, undefined, options, self)]))
      state.parts = Object.fromEntries(kinds.map((part) => [part.name, unborn(part)]))
      return state
    },
    persistent: (options) => [...own.persistent(options), 'parts'],
    logs: [
      ...own.logs,
      ...kinds.flatMap(({ name, definition }) =>
        definition.logs.map((path) => ['parts', name, '*', 'state', ...path]),
      ),
    ],
    on: on as unknown as NodeDefinition['on'],
    timeout: timeout as unknown as NodeDefinition['timeout'],
    steady(timer) {
      const part = kinds.find(({ name }) => timer.startsWith(`${name}.`))
      return part === undefined
        ? own.steady(timer)
        : part.definition.steady(timer.slice(part.name.length + 1))
    },
    disk: disk as unknown as NodeDefinition['disk'],
    // The node begins first, so that what it asks of its parts comes behind their beginning.
    boot: standingFor(boot ?? noBoot, (state, ctx) =>
      during(ctx as Context, () => {
        const held = kinds.flatMap((part) => Object.keys(part.of(state)).map((id) => [part, id] as const))
        boot?.(state, ctx)
        for (const [part, id] of held) part.boot(state, ctx as Context, id)
      }),
    ),
    corrupted:
      corrupted &&
      standingFor(corrupted, (state, ctx) => during(ctx as Context, () => corrupted(state, ctx))),
    holding: {
      kinds,
      shed: (state, options) => ({
        ...state,
        parts: ofEach(state, kinds, (part, id, held) => part.kept(id, held, options)),
      }),
      revive(state, options, self) {
        state.parts = ofEach(state, kinds, (part, id, held) => part.revived(id, held, options, self))
      },
      inUse(state, options, self) {
        const fields = kinds.flatMap((part) =>
          Object.entries(part.of(state)).flatMap(([id, held]) =>
            part.inUse(id, held, options, self).map((field) => `${part.name}.${field}`),
          ),
        )
        return [...new Set(fields)]
      },
    },
  }
}

function noBoot(): void {}

/** The messages that only one of the parts knows, of which each node has one. */
function meantForOne(kinds: readonly PartKind[]): [type: string, part: PartKind][] {
  const single = kinds.filter(({ isSingle }) => isSingle)
  const knowing = (type: string) => single.filter(({ definition }) => definition.on.has(type)).length
  return single.flatMap((part) =>
    [...part.definition.on.keys()].filter((type) => knowing(type) === 1).map((type) => [type, part] as const),
  ) as [string, PartKind][]
}

/** Messages of parts count as the parts say. */
function sizesOf({ name, definition }: PartKind): [string, SizeOf][] {
  return [...definition.sizes].map(([type, size]) => [
    `${name}.${type}`,
    typeof size === 'function' ? (message) => size((message as PartMessage).message) : size,
  ])
}

function ofEach(
  state: Readonly<Record<string, unknown>>,
  kinds: readonly PartKind[],
  make: (part: PartKind, id: string, held: HeldPart) => HeldPart,
): Holding['parts'] {
  return Object.fromEntries(
    kinds.map((part) => [
      part.name,
      Object.fromEntries(Object.entries(part.of(state)).map(([id, held]) => [id, make(part, id, held)])),
    ]),
  )
}

/** The node's own handlers, after which its parts are heard. */
function wrapped(handlers: ReadonlyMap<string, Handler>): [string, Handler][] {
  return [...handlers].map(([name, handler]) => [
    name,
    // The context stands second in handlers of timers, and third in others.
    standingFor(handler, (state: unknown, second: unknown, third: unknown) => {
      const ctx = (typeof third === 'object' ? third : second) as Context
      return during(ctx, () => (handler as (...given: unknown[]) => unknown)(state, second, third))
    }),
  ])
}

function add(
  handlers: Map<string, Handler>,
  name: string,
  written: unknown,
  handler: (...given: never[]) => void,
): void {
  if (handlers.has(name))
    throw new UsageError(`Expected no handler named like those of a part, got '${name}'; call it otherwise.`)
  handlers.set(name, standingFor(written, handler as Handler))
}

function standingFor<Stand extends object>(written: unknown, stand: Stand): Stand {
  if (written === ignore) return written as Stand
  stoodFor.set(stand, asWritten(written))
  return stand
}
