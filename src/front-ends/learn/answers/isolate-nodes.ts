/**
 * Gives each node of a student's answer its own instance of the answer's modules, as if it ran in a
 * process of its own. Otherwise nodes could agree through a module variable, and the variable would
 * survive crashes.
 *
 * When an exported function returns a node, the node's definition is replaced by one that forwards
 * each event to a private copy of the definition. The copy comes from evaluating the answer again
 * and repeating the call. A node gets a new copy with each initial state, so at every restart.
 */

import { getOrCreate, mapValues } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { NodeDefinition, NodeSpec } from '../../../simulator/node/definition.ts'
import { functionWatcher } from '../../../simulator/node/function-watcher.ts'
import { linkToHandler, unwrapHandler } from '../../../simulator/node/parts/compose-definition.ts'
import { callExport } from '../exercises/answer-errors.ts'
import { answerOutput } from '../exercises/answer-output.ts'
import type { Answer } from '../exercises/exercise.ts'
import type { AnswerRules } from '../exercises/judge.ts'

type Rules = Pick<AnswerRules, 'isLab' | 'runsPrograms'>
type NodeContext = Parameters<NonNullable<NodeDefinition['boot']>>[1]
type ExportedFunction = ((...args: unknown[]) => unknown) & { definition?: NodeDefinition }

/** The node that runs an instance of the answer's modules. It has a context once it has started. */
export interface Owner {
  ctx: NodeContext | null
}

/** Returns the exports of an answer. `evaluate` creates a new instance of its modules. */
export function isolateNodes(evaluate: (owner: Owner) => Answer, rules: Rules): Answer {
  return mapValues(evaluate({ ctx: null }), (value, name) => {
    if (typeof value !== 'function') return value
    // What the modules print as they load has been shown once.
    const reload = (owner: Owner) =>
      answerOutput.mute(() => evaluate(owner))[name] as ExportedFunction
    return isolateFunction(name, value as ExportedFunction, reload, rules)
  })
}

function isolateFunction(
  name: string,
  exported: ExportedFunction,
  reload: (owner: Owner) => ExportedFunction,
  rules: Rules,
): ExportedFunction {
  // Nodes of one kind must share their definition, or the model checker sees no symmetry.
  const cache = new WeakMap<NodeDefinition, NodeDefinition>()
  const isolate = (definition: NodeDefinition, createCopy: (owner: Owner) => NodeDefinition) =>
    getOrCreate(cache, definition, () => isolateDefinition(definition, createCopy, rules))
  return new Proxy(exported, {
    get: (target, key) =>
      key === 'definition' && target.definition !== undefined
        ? isolate(target.definition, (owner) => reload(owner).definition!)
        : Reflect.get(target, key),
    apply(target, _receiver, args) {
      const result = callExport(name, () => target(...args))
      if (!isNodeSpec(result)) return result
      const createCopy = (owner: Owner) => (reload(owner)(...args) as NodeSpec).definition
      // All nodes of a cluster get the same options object, so it must not be writable.
      const { options } = result
      return {
        ...result,
        definition: isolate(result.definition, createCopy),
        options: options?.constructor === Object ? Object.freeze({ ...options }) : options,
      }
    },
  })
}

function isNodeSpec(value: unknown): value is NodeSpec {
  return typeof (value as Partial<NodeSpec> | null)?.definition?.initial === 'function'
}

/** One node between two restarts. */
interface Incarnation {
  readonly definition: NodeDefinition
  /** The context that its handlers receive. */
  readonly ctx: NodeContext
}

function isolateDefinition(
  shared: NodeDefinition,
  createCopy: (owner: Owner) => NodeDefinition,
  { isLab, runsPrograms }: Rules,
): NodeDefinition {
  if (runsPrograms && shared.isExternal) return shared
  // `initial` runs before the node has a context, so its copy is found by the state at boot.
  const copiesByState = new WeakMap<object, ReturnType<typeof load>>()
  const load = () => {
    const owner: Owner = { ctx: null }
    return { owner, definition: createCopy(owner) }
  }
  const incarnations = new WeakMap<NodeContext, Incarnation>()
  const start = (state: unknown, ctx: NodeContext): Incarnation => {
    const { owner, definition } = copiesByState.get(state as object) ?? load()
    owner.ctx = ctx
    const incarnation = { definition, ctx: isLab ? restrictContext(ctx) : ctx }
    incarnations.set(ctx, incarnation)
    return incarnation
  }
  /** Wraps the handler that `select` picks. `contextIndex` is the position of its `ctx`. */
  const forward = <Result>(
    contextIndex: number,
    select: (copy: NodeDefinition) => unknown,
    starts = false,
  ) =>
    linkToHandler((...args: unknown[]): Result => {
      const engineContext = args[contextIndex] as NodeContext
      // A node in a copied simulation has not booted there, so it starts with its first event.
      const running = starts ? undefined : incarnations.get(engineContext)
      const { definition, ctx } = running ?? start(args[0], engineContext)
      args[contextIndex] = ctx
      const handler = select(definition) as ((...args: unknown[]) => Result) | null
      return handler?.(...args) as Result
    }, select(shared))
  const forwardAll = (table: 'on' | 'timeout' | 'disk', contextIndex: number) =>
    new Map(
      [...shared[table].keys()].map((name) => [
        name,
        forward<void>(contextIndex, (copy) => {
          // A judge may have wrapped this handler in one of its own, which has no location.
          functionWatcher?.recordCall('', unwrapHandler(shared[table].get(name)))
          return copy[table].get(name)
        }),
      ]),
    )
  return {
    ...shared,
    // In a lab, a server cannot escape faults by posing as a client, or understate its messages.
    ...(isLab && { client: false, sizes: new Map(), operations: null }),
    initial(options, self) {
      const copy = load()
      const state = copy.definition.initial(options, self)
      if (typeof state === 'object' && state !== null) copiesByState.set(state, copy)
      return state
    },
    boot: shared.run === null ? forward(1, (copy) => copy.boot, true) : null,
    run: shared.run && forward(1, (copy) => copy.run, true),
    corrupted: shared.corrupted && forward(1, (copy) => copy.corrupted),
    on: forwardAll('on', 2),
    timeout: forwardAll('timeout', 1),
    disk: forwardAll('disk', 2),
  }
}

/** The members of `ctx` that write the client history, change the cluster or expose the engine. */
const reservedMembers = new Set<string | symbol>([
  ...['invoke', 'complete', 'fail'],
  ...['addNode', 'removeNode'],
  ...['instance', 'environment'],
])

function restrictContext(ctx: NodeContext): NodeContext {
  const boundMethods = new Map<string | symbol, unknown>()
  return new Proxy(ctx, {
    get(target, key) {
      if (reservedMembers.has(key))
        throw new UsageError(`In a lab, ctx.${String(key)} is reserved for the grader.`)
      const value: unknown = Reflect.get(target, key)
      if (typeof value !== 'function') return value
      return getOrCreate(boundMethods, key, () => value.bind(target))
    },
  })
}
