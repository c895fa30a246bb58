import type { Ballot } from '../../../protocols/paxos/ballot.ts'

/** Formats as `3.n1`. */
export function formatBallot({ round, proposer }: Ballot): string {
  return `${round}.${proposer}`
}
