// Which ranges of a hash ring each node holds, and which must move when the membership changes.

import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { OwnedRange, Range, RingPlacement } from './ring.ts'

/** A range whose nodes differ between two placements. */
export interface Transfer extends Range {
  readonly before: readonly string[]
  readonly after: readonly string[]
}

export function contains(range: Range, position: number): boolean {
  return range.from <= position && position < range.to
}

/** The ranges of which `node` is the primary. */
export function rangesOwnedBy(ring: RingPlacement, node: string): readonly OwnedRange[] {
  return ring.ranges(1).filter(({ nodes }) => nodes[0] === node)
}

/** Returns the ranges that `node` holds, as primary or not, with the given replication factor. */
export function rangesHeldBy(
  ring: RingPlacement,
  node: string,
  replicas: number,
): readonly OwnedRange[] {
  return ring.ranges(replicas).filter(({ nodes }) => nodes.includes(node))
}

/**
 * Returns the ranges whose replicas differ between two rings of the same kind, in ascending order.
 * Nodes in `after` but not in `before` must receive the range; those in `before` but not in `after`
 * may drop it.
 * @throws UsageError if the rings have different circumferences.
 */
export function transfers(
  before: RingPlacement,
  after: RingPlacement,
  replicas: number,
): readonly Transfer[] {
  if (before.circumference !== after.circumference) {
    throw new UsageError(
      `Expected two rings of one kind, got '${before.algorithm}' and '${after.algorithm}'.`,
    )
  }
  const old = before.ranges(replicas)
  const result: Transfer[] = []
  let index = 0
  for (const { from, to, nodes } of after.ranges(replicas)) {
    for (let start = from; start < to;) {
      while (old[index]!.to <= start) index++
      const end = Math.min(old[index]!.to, to)
      const previous = old[index]!.nodes
      if (!equal(previous, nodes))
        result.push({ from: start, to: end, before: previous, after: nodes })
      start = end
    }
  }
  return result
}
