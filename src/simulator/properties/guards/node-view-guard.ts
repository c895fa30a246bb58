import { invalid } from '../../options/messages.ts'
import type { NodeView } from '../property.ts'

/**
 * The last prototype of every node view, which only the reads of missing fields reach. It refuses
 * `node.role` for `node.state.role`, which would be undefined and make a predicate vacuous.
 */
export const nodeViewGuard = /* @__PURE__ */ new Proxy(
  {},
  {
    get(target, key, view: Partial<NodeView>) {
      if (
        typeof key === 'string' &&
        key !== 'state' &&
        !(key in target) &&
        Object.hasOwn(Object(view.state), key)
      )
        throw invalid(
          `Expected a predicate to read node.state.${key}, but it read node.${key}, which does not exist.`,
        )
      return Reflect.get(target, key, view)
    },
  },
)
