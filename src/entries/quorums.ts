/**
 * `lightcone/quorums`: quorum systems for Raft and Paxos. `listed` takes explicit quorums, and
 * `brokenOnPurpose` skips the check that quorums intersect.
 */
export { type QuorumBug, quorumBugs } from '../protocols/problems/quorums/bugs.ts'
export {
  brokenOnPurpose,
  flexible,
  grid,
  hierarchical,
  isQuorum,
  listed,
  majority,
  type QuorumPhase,
  type Quorums,
  weighted,
} from '../protocols/problems/quorums/quorums.ts'
export type { Weights } from '../protocols/problems/quorums/rules.ts'
