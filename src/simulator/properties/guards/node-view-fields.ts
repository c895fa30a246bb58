// A predicate may copy a node, as in `{ ...node, ...node.state }`. A copy gets only own, enumerable
// fields, so each view has the getters of its class as such fields too.

import { fromKeys, mapValues } from '../../data/collections.ts'
import type { ClockedNodeView, NodeView } from '../property.ts'

/** The model checker relies on `hasClock` directly preceding the clocks: see `ModelNodeView`. */
const getterNames = ['up', 'isThere', 'isHealthy', 'state', 'hasClock', 'now', 'steadyNow']

/** Returns a function that makes a class's getters own fields of an instance. */
export function createFieldExposer(prototype: object): (view: NodeView) => void {
  const fields = getterNames.flatMap((name) => {
    const get = Object.getOwnPropertyDescriptor(prototype, name)?.get
    return get === undefined ? [] : [{ name, descriptor: { get, enumerable: true } }]
  })
  return (view) => {
    for (const { name, descriptor } of fields) Object.defineProperty(view, name, descriptor)
  }
}

const inheritedFields = /* @__PURE__ */ fromKeys(
  ['id', 'index', 'kind', ...getterNames],
  (name) => ({
    get(this: NodeView): unknown {
      return Object.getPrototypeOf(this)[name]
    },
    enumerable: true,
  }),
)

/** Returns a view of the same node, with other getters for some fields. */
export function overrideFields<View extends NodeView>(
  node: View,
  getters: { readonly [Name in keyof ClockedNodeView]?: () => unknown },
): View {
  const overrides = mapValues(getters as Record<string, () => unknown>, (get) => ({
    get,
    enumerable: true,
  }))
  return Object.create(node, { ...inheritedFields, ...overrides })
}
