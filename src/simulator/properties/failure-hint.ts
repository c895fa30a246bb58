import { emitFailureHint } from '../kernel/diagnostics.ts'
import type { Property, WatchedNodes } from './property.ts'

/**
 * Lets a property name a possible cause of any failure of a run.
 * @param describe Gets the nodes in their initial states, and returns `null` if it has no hint.
 */
export function withFailureHint(
  property: Property,
  describe: (nodes: WatchedNodes) => string | null,
): Property {
  return {
    ...property,
    monitor(nodes) {
      const hint = describe(nodes)
      if (hint !== null) emitFailureHint(hint)
      return property.monitor(nodes)
    },
  }
}
