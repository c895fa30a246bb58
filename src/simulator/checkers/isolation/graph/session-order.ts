// Adds session order and real-time order to the dependency graph. Each order is encoded as a chain
// of waypoints (auxiliary vertices), so that it needs O(n) edges instead of O(n²). An edge out of a
// waypoint is a `CONTINUATION`: it extends the dependency that entered the waypoint, and does not
// count towards the length of a cycle.

import { sortBy } from '../../../data/collections.ts'
import type { History } from '../../history.ts'
import type { Precedes } from './cycle-search.ts'
import { CONTINUATION, type DependencyGraphBuilder, PROCESS, REALTIME } from './dependency-graph.ts'

/** Adds the order in which each process ran its transactions. */
export function addSessionOrder(graph: DependencyGraphBuilder, history: History): void {
  const lastWaypointByProcess = new Map<string, number>()
  for (const [transaction, operation] of history.entries()) {
    if (operation.outcome === 'failed') continue
    const previousWaypoint = lastWaypointByProcess.get(operation.process)
    if (previousWaypoint !== undefined) graph.add(previousWaypoint, transaction, CONTINUATION)
    // An indeterminate transaction may take effect after later ones in its session.
    if (operation.outcome !== 'ok') continue
    const waypoint = graph.addWaypoint()
    graph.add(transaction, waypoint, PROCESS)
    if (previousWaypoint !== undefined) graph.add(previousWaypoint, waypoint, CONTINUATION)
    lastWaypointByProcess.set(operation.process, waypoint)
  }
}

/** Adds the real-time order: a transaction that returned precedes all that were invoked later. */
export function addRealTimeOrder(graph: DependencyGraphBuilder, history: History): void {
  const committed = [...history.keys()].filter(
    (transaction) => history[transaction]!.outcome === 'ok',
  )
  const getReturnPosition = (transaction: number) => history[transaction]!.returned ?? Infinity
  const returned = sortBy(committed, getReturnPosition)

  let next = 0
  let latestWaypoint: number | undefined
  for (const [transaction, operation] of history.entries()) {
    for (
      ;
      next < returned.length && getReturnPosition(returned[next]!) < operation.invoked;
      next++
    ) {
      const waypoint = graph.addWaypoint()
      graph.add(returned[next]!, waypoint, REALTIME)
      if (latestWaypoint !== undefined) graph.add(latestWaypoint, waypoint, CONTINUATION)
      latestWaypoint = waypoint
    }
    if (operation.outcome !== 'failed' && latestWaypoint !== undefined)
      graph.add(latestWaypoint, transaction, CONTINUATION)
  }
}

/** Creates a test for session or real-time precedence that needs no graph. */
export function createPrecedenceTest(history: History): Precedes {
  return (order, from, to) => {
    const first = history[from]!
    const second = history[to]!
    if (first.outcome !== 'ok' || first.returned === null || from >= to) return false
    return order === PROCESS ? first.process === second.process : first.returned < second.invoked
  }
}
