import type { NodeId } from '../../node/context.ts'
import type { Entry } from './dots.ts'

/** The rules of replicated data that planted bugs break. */
export const rules = {
  /** Of two counts of one replica the greater is the later. */
  mergeCount: (own: number, other: number): number => Math.max(own, other),
  /** Whether an entry of one state stays when it is merged with another. */
  staysInMerge: ({ dot, other, isKnown }: Entry): boolean => dot in other.dots || !isKnown,
  /** Which of two writes of the same time stays, by who wrote: the same one everywhere. */
  winsTie: (other: NodeId, own: NodeId): boolean => other < own,
  /** What a replica has counted under its name has to outlive it. */
  keeps: ['data', 'known', 'made', 'told'] as readonly ('data' | 'known' | 'made' | 'told')[],
}

export type Rules = typeof rules
