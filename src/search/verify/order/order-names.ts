import { parseName } from '../../../simulator/kernel/nearest.ts'

export const orderNames = ['breadth', 'depth', 'deepening', 'random'] as const

/**
 * The search orders of the model checker.
 * - `breadth`: breadth-first, so counterexamples are shortest. Without liveness properties, several
 *   workers can share it.
 * - `depth`: depth-first.
 * - `deepening`: iterative deepening; like `breadth`, with less memory and more work.
 * - `random`: random walks, which can find violations but cannot prove their absence.
 */
export type OrderName = (typeof orderNames)[number]

/** @throws UsageError when there is no such order. */
export function parseOrder(name: string): OrderName {
  return parseName(name, orderNames, `an order to search in: ${orderNames.join(', ')}`)
}
