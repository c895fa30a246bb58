import * as is from '../options/checks.ts'
import type { AnyMessage } from './context.ts'
import type { NodeDefinition, NodeFactory, NodeSpec } from './definition.ts'
import type { CommonParts, NodeParts, ProgramParts } from './definition-fields.ts'
import { holding } from './parts/holding.ts'
import { kindsOf } from './parts/part.ts'
import type { PartKind } from './parts/part-kind.ts'
import { checkNodeSpec, validateNodeParts, validateProgramParts } from './validate-definition.ts'
import { checkPool } from './work.ts'

/**
 * Defines a kind of node by its handlers.
 * @throws UsageError for an unknown key, a missing `initial`, or a handler that is not a function.
 */
export function defineNode<
  State extends object,
  Message extends AnyMessage,
  Options = Record<never, never>,
  Timeout extends string = never,
  Completion extends string = never,
>(kind: string, parts: NodeParts<State, Message, Options, Timeout, Completion>): NodeFactory<State, Options> {
  validateNodeParts(kind, parts)
  const { steady = [] } = parts
  const behaviour = {
    steady: (timer: string) => (steady as readonly string[]).includes(timer),
    sizes: new Map(Object.entries(parts.sizes ?? {})),
    boot: parts.boot ?? null,
    on: new Map(Object.entries(parts.on ?? {})),
    timeout: new Map(Object.entries(parts.timeout ?? {})),
    disk: new Map(Object.entries(parts.disk ?? {})),
    corrupted: parts.corrupted ?? null,
    run: null,
  }
  return factory(kind, parts, behaviour, kindsOf(kind, parts.parts))
}

/**
 * Defines a kind of node as a generator over the context.
 * @throws UsageError for an unknown key, or when `initial` or `run` is missing or not a function.
 */
export function defineProgram<
  State extends object,
  Message extends AnyMessage,
  Options = Record<never, never>,
>(kind: string, parts: ProgramParts<State, Message, Options>): NodeFactory<State, Options> {
  validateProgramParts(kind, parts)
  const { steady = false } = parts
  return factory(kind, parts, {
    steady: () => steady,
    sizes: new Map(Object.entries(parts.sizes ?? {})),
    boot: null,
    on: new Map(),
    timeout: new Map(),
    disk: new Map(),
    corrupted: null,
    run: parts.run,
  })
}

function factory<State, Options>(
  kind: string,
  parts: CommonParts<State, Options>,
  behaviour: unknown,
  held: readonly PartKind[] = [],
): NodeFactory<State, Options> {
  const { persistent = [], entries = [], logs = [], pool = {} } = parts
  // Here the types of one protocol's state, messages and options are forgotten, so that the engine can hold nodes of
  // all protocols; `NodeSpec<State>` remembers the state's for properties and conditions.
  const own = {
    kind,
    client: parts.client ?? false,
    initial: parts.initial,
    persistent: typeof persistent === 'function' ? persistent : () => persistent,
    entries,
    logs: logs.map((path) => path.split('.')),
    wiped: parts.wiped,
    pool:
      typeof pool === 'function'
        ? (options: Options) => checkPool(pool(options) ?? null, `pool of the node '${kind}'`)
        : () => pool,
    lane: parts.lane ?? null,
    operations: parts.operations ?? null,
    holding: null,
    ...(behaviour as object),
  } as unknown as NodeDefinition
  const definition = held.length === 0 ? own : holding(own, held)
  const checkOptions =
    parts.options && is.options(Object.fromEntries(parts.options.map((key) => [key, is.anything])))
  const make = (options?: Options): NodeSpec<State> => {
    checkOptions?.(options, `${kind}()`)
    return { kind, definition, options: options ?? {} }
  }
  return Object.assign(make, { kind, definition }) as NodeFactory<State, Options>
}

/**
 * A node that is not there as the run begins: a fault brings it, `addNode('w1')`, or another node does, by `ctx.addNode`.
 * Many may be declared, `cluster(20, later(worker()), 'w')`, as those who never come cost nothing.
 */
export function later<State>(spec: NodeSpec<State>): NodeSpec<State> {
  checkNodeSpec(spec, 'the argument of later(…)')
  return { ...spec, isLater: true }
}

/** 1 | 2 | … | N, so that a wrong node name in a scenario is a compile error; tail-recursive, so that N may be large. */
type UpTo<N extends number, Counted extends unknown[] = [], Numbers = never> = number extends N
  ? number
  : Counted['length'] extends N
    ? Numbers
    : UpTo<N, [...Counted, unknown], Numbers | [...Counted, unknown]['length']>

/** `count` nodes of one kind, named n1, n2, …, or after another prefix. */
export function cluster<State, const Count extends number, const Prefix extends string = 'n'>(
  count: Count,
  spec: NodeSpec<State>,
  prefix: Prefix = 'n' as Prefix,
): { [Id in `${Prefix}${UpTo<Count> & number}`]: NodeSpec<State> } {
  is.integer()(count, 'the count of cluster(count, …)')
  checkNodeSpec(spec, 'the node of cluster(count, node)')
  is.string()(prefix, 'the prefix of cluster(count, node, prefix)')
  const nodes: Record<string, NodeSpec<State>> = {}
  for (let i = 1; i <= count; i++) nodes[`${prefix}${i}`] = spec
  return nodes as { [Id in `${Prefix}${UpTo<Count> & number}`]: NodeSpec<State> }
}
