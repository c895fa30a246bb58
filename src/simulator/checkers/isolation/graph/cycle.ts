import type { CycleAnomaly } from '../consistency-model.ts'
import { PROCESS, REALTIME, RW, WR } from './dependency-graph.ts'

/** One dependency: `to` comes after `from`. `kind` is a single edge-kind bit. */
export interface Step {
  readonly from: number
  readonly to: number
  readonly kind: number
}

/**
 * A simple cycle: each step leads to the next, the last to the first, and no transaction repeats.
 */
export type Cycle = readonly Step[]

/** Returns the cycle's anomaly name in the terms of Adya and Elle. */
export function classifyCycle(cycle: Cycle): CycleAnomaly {
  const antiDependencies = cycle.filter(({ kind }) => kind === RW).length
  const adjacent = cycle.some(({ kind }, i) => kind === RW && cycle.at(i - 1)!.kind === RW)
  const base =
    antiDependencies === 1
      ? 'G-single'
      : antiDependencies > 1
        ? adjacent
          ? 'G2-item'
          : 'G-nonadjacent'
        : cycle.some(({ kind }) => kind === WR)
          ? 'G1c'
          : 'G0'
  if (cycle.some(({ kind }) => kind === REALTIME)) return `${base}-realtime`
  if (cycle.some(({ kind }) => kind === PROCESS)) return `${base}-process`
  return base
}

/** Decomposes a closed walk into simple cycles. */
export function splitIntoCycles(walk: readonly Step[]): readonly Cycle[] {
  const cycles: Cycle[] = []
  const path: Step[] = []
  const indexInPath = new Map<number, number>()
  for (const step of walk) {
    indexInPath.set(step.from, path.length)
    path.push(step)
    const start = indexInPath.get(step.to)
    if (start === undefined) continue
    const cycle = path.splice(start)
    for (const { from } of cycle) indexInPath.delete(from)
    cycles.push(cycle)
  }
  return cycles
}

/** Rotates a cycle so that it starts at its earliest transaction. */
export function rotateToEarliest(cycle: Cycle): Cycle {
  let first = 0
  for (const [i, { from }] of cycle.entries()) if (from < cycle[first]!.from) first = i
  return [...cycle.slice(first), ...cycle.slice(0, first)]
}
