import type { NodeId } from '../../simulator/node/context.ts'
import { type Ballot, compareBallots } from './ballot.ts'
import type { Proposal, Value } from './messages.ts'

/** The rules that agreement depends on. Planted bugs override them. */
export interface Rules {
  /** The acceptor's persistent fields (Lamport 2001, §2.5). */
  readonly acceptorKeeps: readonly ('promised' | 'accepted')[]
  /** The proposer's persistent fields (§2.5). */
  readonly proposerKeeps: readonly 'round'[]
  /** Whether an acceptor may accept a proposal of that ballot (P1a). */
  readonly mayAccept: (promised: Ballot | null, ballot: Ballot) => boolean
  /** Whether `count` out of `acceptors` is a majority. */
  readonly isMajority: (count: number, acceptors: number) => boolean
  /**
   * The value to propose: that of the highest-numbered proposal in the promises, or else the
   * proposer's own (P2c).
   */
  readonly valueToPropose: (accepted: readonly Proposal[], ownValue: Value) => Value
  /** The proposer id to put in ballots. */
  readonly proposerName: (self: NodeId) => NodeId
}

export const rules: Rules = {
  acceptorKeeps: ['promised', 'accepted'],
  proposerKeeps: ['round'],
  mayAccept: (promised, ballot) => compareBallots(ballot, promised) >= 0,
  isMajority: (count, acceptors) => 2 * count > acceptors,
  valueToPropose(accepted, ownValue) {
    let highest: Proposal | null = null
    for (const proposal of accepted)
      if (compareBallots(proposal.ballot, highest?.ballot ?? null) > 0) highest = proposal
    return highest === null ? ownValue : highest.value
  },
  proposerName: (self) => self,
}
