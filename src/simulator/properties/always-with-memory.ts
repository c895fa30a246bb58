import type { NodeKind } from '../node/context.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { guardMemory, validateProperty } from './arguments.ts'
import {
  createKindReader,
  isKind,
  type KindRecord,
  type Kinds,
  type NodeViewsOf,
  type StatesByKind,
} from './predicate.ts'
import {
  type CheckResult,
  type ClockedNodeView,
  createMemoryProperty,
  type NodeView,
  type Property,
} from './property.ts'

/**
 * A safety property over the run so far, such as "at most one leader is elected per term".
 *
 * The memory is a history variable in the TLA+ sense: plain data that the nodes never see.
 * `observe` receives the node that just changed, may update the memory, and returns a `CheckResult`:
 * whether the property still holds, or a message that describes the violation. Its cost does not
 * depend on the cluster size.
 *
 * Given a record of kinds, as for `always`, `observe` receives the states of all their nodes whenever
 * one has changed.
 */
export function alwaysWithMemory<K extends KindRecord, Memory extends object>(
  name: string,
  kinds: K,
  memory: () => Memory,
  observe: (memory: Memory, states: StatesByKind<K>, nodes: NodeViewsOf<K>) => CheckResult,
): Property
export function alwaysWithMemory<State, Memory extends object>(
  name: string,
  kind: NodeKind<State>,
  memory: () => Memory,
  observe: (memory: Memory, state: State, node: ClockedNodeView<State>) => CheckResult,
): Property
export function alwaysWithMemory<Memory extends object>(
  name: string,
  kinds: Kinds,
  memory: () => Memory,
  observe: (memory: Memory, state: never, node: never) => CheckResult,
): Property {
  refuseExtraArgument('alwaysWithMemory', 4, arguments)
  const fields = validateProperty('alwaysWithMemory', name, kinds, { memory, observer: observe })
  const property = createMemoryProperty<Memory>(name, fields.kinds, {
    memory: guardMemory(name, memory),
    hasUserMemory: true,
    observer(nodes) {
      // The observer receives only nodes of this kind.
      if (isKind(kinds))
        return observe as (memory: Memory, state: unknown, node: NodeView) => CheckResult
      const read = createKindReader(kinds, nodes)
      return (current) => {
        const { states, views } = read()
        return observe(current, states as never, views as never)
      }
    },
  })
  return { ...fields, ...property }
}
