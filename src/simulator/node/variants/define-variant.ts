import * as is from '../../options/checks.ts'
import type { AnyMessage, NodeKind } from '../context.ts'
import type { HandlerTypes, NodeFactory, NodeOperation, NodeSpec } from '../definition.ts'
import { markAsUserDefined } from '../user-nodes.ts'
import { deriveDefinition } from './derive-definition.ts'
import { instrumentRules } from './named-rules.ts'
import { recordOriginal } from './originals.ts'
import { validateChanges } from './validate-changes.ts'
import type { AnyChanges, VariantChanges } from './variant-changes.ts'

/** A `NodeFactory` with any state and options. */
interface AnyFactory extends NodeKind<unknown> {
  readonly handlerTypes?: HandlerTypes
  (options: never): NodeSpec
}

type VariantState<Base extends AnyFactory, AddedState> = NonNullable<Base['stateType']> & AddedState

type BaseTypes<Base extends AnyFactory> = NonNullable<Base['handlerTypes']>

type VariantTypes<
  Base extends AnyFactory,
  AddedMessage extends AnyMessage,
  AddedTimer extends string,
> = HandlerTypes<
  BaseTypes<Base>['message'] | AddedMessage,
  BaseTypes<Base>['options'],
  BaseTypes<Base>['timer'] | AddedTimer,
  BaseTypes<Base>['rules']
>

/**
 * Derives a kind of node from another: replaces its named rules, replaces or wraps its handlers,
 * and adds state, messages and timers. The result has the base's options and kind name, so the
 * base's properties and views apply to it, and both can be peers in one cluster.
 *
 * Types are inferred, except for added messages:
 * `defineVariant<typeof raft, AddedState, AddedMessage, 'timer'>(raft, { … })`.
 * @throws UsageError if the base is a program, or if it lacks a rule or a handler that `changes`
 *   names and does not declare as new.
 * @example
 * const votesTwice = defineVariant(raft, {
 *   on: {
 *     requestVote(server, _message, _ctx, next) {
 *       server.votedFor = null
 *       next()
 *     },
 *   },
 * })
 * export default raftSwarmTest(votesTwice)
 */
export function defineVariant<
  Base extends AnyFactory,
  AddedState extends object = object,
  AddedMessage extends AnyMessage = never,
  AddedTimer extends string = never,
>(
  base: Base,
  changes: VariantChanges<
    VariantState<Base, NoInfer<AddedState>>,
    AddedState,
    AddedTimer,
    VariantTypes<Base, NoInfer<AddedMessage>, NoInfer<AddedTimer>>
  >,
): NodeFactory<
  VariantState<Base, AddedState>,
  NonNullable<Parameters<Base>[0]>,
  VariantTypes<Base, AddedMessage, AddedTimer>,
  NodeOperation<ReturnType<Base>>
>

export function defineVariant(factory: AnyFactory, given: object): AnyFactory {
  const base = factory as NodeFactory<unknown, unknown>
  validateChanges(base, given)
  const changes: AnyChanges = given
  const definition = recordOriginal(deriveDefinition(base.definition!, changes), base.definition)
  const rules = changes.rules && instrumentRules(base.kind, changes.rules)
  const createSpec = (options: unknown): NodeSpec => {
    const spec = base(options)
    is.ensure(
      spec.definition === base.definition,
      `Expected the base of the variant of '${base.kind}' to have the same handlers for all options; derive from the result of defineNode instead.`,
    )
    return { ...spec, definition, options: replaceRules(spec.options as object, rules) }
  }
  return markAsUserDefined(
    Object.assign(createSpec, { kind: base.kind, definition, ruleNames: base.ruleNames }),
  )
}

function replaceRules(options: { readonly rules?: object }, rules: object | undefined): object {
  if (rules === undefined) return options
  return { ...options, rules: recordOriginal({ ...options.rules, ...rules }, options.rules) }
}
