import { getChangePath } from '../../trace/state-changes.ts'
import type { AnnotatedEvent } from './causal-trace.ts'

/** Faults and crashes rank as if they were at most this far from the failure. */
const faultDistance = 3

/**
 * Computes each event's distance to the failure by breadth-first search. An event's predecessors
 * are its cause and the previous writers of the fields it changes. The failure also depends on
 * events that made the same change as the failing node's last event.
 */
export function computeCausalDistances(
  causalTrace: readonly AnnotatedEvent[],
): ReadonlyMap<number, number> {
  const distances = new Map<number, number>()
  const predecessors = new Map<number, readonly number[]>()
  const lastWriters = new Map<string, { readonly index: number; readonly change: string }>()
  const violationEntry = causalTrace.at(-1)
  const failingNodeLastEvent = causalTrace.findLast(
    ({ event }) => event !== violationEntry?.event && event.node === violationEntry?.event.node,
  )
  for (const { event, changes } of causalTrace) {
    const { index, node, cause, kind } = event
    const earlier = cause === null ? [] : [cause]
    for (const change of changes) {
      const field = `${node} ${getChangePath(change)}`
      const writer = lastWriters.get(field)
      if (writer !== undefined) earlier.push(writer.index)
      lastWriters.set(field, { index, change })
    }
    predecessors.set(index, earlier)
    if (kind === 'fault' || kind === 'crash') distances.set(index, faultDistance)
  }
  if (violationEntry === undefined) return distances
  const sameValueWriters = [...lastWriters].flatMap(([field, { index, change }]) =>
    failingNodeLastEvent?.changes.some(
      (other) => other === change && field.endsWith(` ${getChangePath(other)}`),
    )
      ? [index]
      : [],
  )
  // A violation without a node concerns the history of client operations, so it depends on all
  // responses.
  const responses =
    violationEntry.event.node === null
      ? causalTrace.filter(({ event }) => event.kind === 'return')
      : []
  predecessors.set(violationEntry.event.index, [
    ...(predecessors.get(violationEntry.event.index) ?? []),
    ...responses.map(({ event }) => event.index),
    ...(failingNodeLastEvent ? [failingNodeLastEvent.event.index] : []),
    ...sameValueWriters,
  ])
  let frontier = new Set([violationEntry.event.index])
  const visited = new Set<number>()
  for (let distance = 0; frontier.size > 0; distance++) {
    for (const index of frontier) {
      visited.add(index)
      distances.set(index, Math.min(distance, distances.get(index) ?? distance))
    }
    frontier = new Set(
      [...frontier].flatMap((index) =>
        (predecessors.get(index) ?? []).filter((other) => !visited.has(other)),
      ),
    )
  }
  return distances
}
