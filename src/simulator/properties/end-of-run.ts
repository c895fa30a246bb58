import {
  type CheckResult,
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
  predicate: (nodes: WatchedNodes) => CheckResult,
): Property {
  return {
    name,
    type: 'eventually',
    // It needs no notification of changes to any kind of node.
    kinds: [],
    monitor: (nodes) => ({
      ended: ({ isCutShort }) => (isCutShort ? undecided : toViolationMessage(predicate(nodes))),
      // The number of checks that could have failed.
      exercised: () => 1,
    }),
  }
}
