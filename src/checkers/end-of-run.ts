import {
  type Answer,
  type Property,
  toViolationMessage,
  undecided,
  type WatchedNodes,
} from './property.ts'

/**
 * Builds a liveness property that is checked when the run ends. A plain `eventually` would be
 * satisfied by a cluster that has not yet detected a fault. A run that is cut short is undecided.
 */
export function createEndOfRunProperty(
  name: string,
  predicate: (nodes: WatchedNodes) => Answer,
): Property {
  return {
    name,
    type: 'eventually',
    kinds: [],
    monitor: (nodes) => ({
      ended: ({ isCutShort }) => (isCutShort ? undecided : toViolationMessage(predicate(nodes))),
      // The property is evaluated once.
      exercised: () => 1,
    }),
  }
}
