import { UsageError } from '../../../simulator/kernel/errors.ts'
import { actions, isFault } from '../states/action.ts'
import type { NextState } from '../states/next-state.ts'
import type { StepGraph } from './step-graph.ts'

/** How many states beyond the bounds are examined for one goal. */
const statesMax = 10_000
/** How much memory they may add, besides `searchBytes`. A log may grow with every step. */
const addedBytesMax = 8_000_000

/**
 * Whether a goal becomes false when the executions that `timeouts` or `within` cut off go on,
 * without faults. Timers that the bounds never allow to fire stay excluded.
 * @param check Returns `null` if the goal holds in an encoded state.
 * @param searchBytes The size of the tables before any goal was examined, which they may add again.
 *   The current size would double with each goal.
 */
export function failsBeyondBounds(
  graph: StepGraph,
  cutOffStates: readonly number[],
  check: (vector: Int32Array) => string | null,
  heartbeat: () => void,
  searchBytes: number,
): boolean {
  const { system } = graph
  const nodeCount = system.local.ids.length
  // By the nodes' entries. The other slots stay zero, which renews every budget at each step.
  const queue = new Map<string, Int32Array>()
  const add = (nodes: Int32Array) => {
    const vector = new Int32Array(system.length)
    vector.set(nodes)
    queue.set(nodes.join(), vector)
  }
  for (const state of cutOffStates) add(graph.getVector(state))
  const sizeMax = queue.size + statesMax
  const bytesMax = system.bytes + searchBytes + addedBytesMax
  const found = ({ vector }: NextState) => {
    const { type } = system.action
    if (!isFault(type) && type !== actions.restart) add(vector.subarray(0, nodeCount))
  }
  system.isObserving = false
  try {
    for (const vector of queue.values()) {
      heartbeat()
      if (check(vector) !== null) return true
      if (queue.size < sizeMax && system.bytes < bytesMax)
        system.expand(vector, 0, 0, 0, { found, stayed() {} })
    }
  } catch (error) {
    // A bound may exist to keep the search away from what cannot be model-checked.
    if (!(error instanceof UsageError)) throw error
  } finally {
    system.isObserving = true
  }
  return false
}
