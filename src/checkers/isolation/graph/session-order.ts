import type { History } from '../../history.ts'
import type { Precedes } from './cycle-search.ts'
import { CONTINUATION, type DependencyGraphBuilder, PROCESS, REALTIME } from './dependency-graph.ts'

/** Adds the order in which each process ran its transactions. */
export function addSessionOrder(graph: DependencyGraphBuilder, history: History): void {
  const last = new Map<string, number>()
  for (const [transaction, operation] of history.entries()) {
    if (operation.outcome === 'failed') continue
    const before = last.get(operation.process)
    if (before !== undefined) graph.add(before, transaction, CONTINUATION)
    // An indeterminate transaction may take effect after later ones in its session.
    if (operation.outcome !== 'ok') continue
    const waypoint = graph.addWaypoint()
    graph.add(transaction, waypoint, PROCESS)
    if (before !== undefined) graph.add(before, waypoint, CONTINUATION)
    last.set(operation.process, waypoint)
  }
}

/** Adds the real-time order: a transaction that returned precedes all that were invoked later. */
export function addRealTimeOrder(graph: DependencyGraphBuilder, history: History): void {
  const returned: number[] = []
  for (const [transaction, operation] of history.entries()) {
    if (operation.outcome === 'ok') returned.push(transaction)
  }
  const returnPosition = (transaction: number) =>
    history[transaction]!.returned ?? Number.POSITIVE_INFINITY
  returned.sort((a, b) => returnPosition(a) - returnPosition(b))

  let next = 0
  let latest: number | undefined
  for (const [transaction, operation] of history.entries()) {
    for (; next < returned.length && returnPosition(returned[next]!) < operation.invoked; next++) {
      const waypoint = graph.addWaypoint()
      graph.add(returned[next]!, waypoint, REALTIME)
      if (latest !== undefined) graph.add(latest, waypoint, CONTINUATION)
      latest = waypoint
    }
    if (operation.outcome !== 'failed' && latest !== undefined)
      graph.add(latest, transaction, CONTINUATION)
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
