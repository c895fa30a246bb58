import type { MultiPaxosNode } from './state.ts'

/** The rules of Multi-Paxos that planted bugs break. */
export interface Rules {
  /** Whether a replica in this role may adopt the chosen values that another replica reports. */
  readonly mayCatchUp: (role: MultiPaxosNode['role']) => boolean
  /** Whether a leader stays one, given whether a quorum has acknowledged it recently. */
  readonly mayKeepLeading: (isAcknowledged: boolean) => boolean
}

export const rules: Rules = {
  // Followers take the leader's commit index (`chosenUpTo`) to mean that the leader's own proposals
  // were chosen, and waiting clients get the result of their slot. Both would be wrong if a leader
  // learned a value chosen by a higher ballot.
  mayCatchUp: (role) => role.type !== 'leader',
  mayKeepLeading: (isAcknowledged) => isAcknowledged,
}
