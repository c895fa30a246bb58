import { sum } from '../../../simulator/data/collections.ts'
import type { NodeId } from '../../../simulator/node/context.ts'

/** The voting weight of each server. */
export type Weights = Readonly<Record<NodeId, number>>

/** The rules that guarantee quorum intersection. Planted bugs override them. */
export const rules = {
  /**
   * Returns the weight that a majority is measured against: that of the whole group, not only of
   * the responders.
   */
  weightOf(group: Weights, _responders: readonly NodeId[]): number {
    return sum(Object.values(group))
  },

  /** Returns whether quorums of these sizes always intersect (Howard, Malkhi & Spiegelman 2016). */
  sizesMeet(phase1: number, phase2: number, servers: number): boolean {
    return phase1 + phase2 > servers
  },
}

export type Rules = typeof rules
