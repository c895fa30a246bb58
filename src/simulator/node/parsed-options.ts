import { options, type Shape } from '../options/checks.ts'
import type { HandlerTypes, NodeFactory } from './definition.ts'

/**
 * Wraps a node factory so that it validates its options and turns them into settings (options with
 * defaults applied), once, when the node is declared.
 */
// @__NO_SIDE_EFFECTS__
export function withParsedOptions<State, Options, Settings, Types extends HandlerTypes, Operation>(
  node: NodeFactory<State, Settings, Types, Operation>,
  parseOptions: (options: Options) => Settings,
): NodeFactory<State, Options, Types, Operation> {
  const create = node as (settings: Settings) => unknown
  const { kind, definition } = node
  const createSpec = (options: Options = {} as Options) => create(parseOptions(options))
  const factory = Object.assign(createSpec, { kind, definition })
  return factory as NodeFactory<State, Options, Types, Operation>
}

/** Wraps a node factory so that it validates its options, which it uses as they are given. */
// @__NO_SIDE_EFFECTS__
export function withOptionChecks<
  State,
  Options extends object,
  Types extends HandlerTypes,
  Operation,
>(
  node: NodeFactory<State, Options, Types, Operation>,
  where: string,
  shape: Shape<NoInfer<Options>>,
  required?: readonly (keyof Options & string)[],
): NodeFactory<State, Options, Types, Operation> {
  const check = options(shape, required)
  return withParsedOptions(node, (given: Options) => check(given, where))
}
