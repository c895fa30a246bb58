import type { NodeId } from '../../simulator/node/context.ts'

/**
 * A proposal number. It includes the proposer's id, so different proposers draw from disjoint sets
 * (Lamport 2001, §2.2, §2.5).
 */
export interface Ballot {
  readonly round: number
  readonly proposer: NodeId
}

/**
 * Compares two ballots, returning a negative number, 0 or a positive number. `null` is less than
 * any ballot.
 */
export function compareBallots(a: Ballot | null, b: Ballot | null): number {
  if (a === null || b === null) return a === b ? 0 : a === null ? -1 : 1
  if (a.round !== b.round) return a.round - b.round
  return a.proposer === b.proposer ? 0 : a.proposer < b.proposer ? -1 : 1
}

/** Formats a ballot as `3.n1`. */
export function formatBallot({ round, proposer }: Ballot): string {
  return `${round}.${proposer}`
}

/** The message for an acceptor whose promised or accepted ballot has decreased. */
export function describeDecrease(
  field: 'promised' | 'accepted',
  before: Ballot,
  after: Ballot | null,
): string {
  return `${formatBallot(before)} was ${field}, and now ${after ? formatBallot(after) : 'nothing'} is`
}
