/**
 * `lightcone/quorums`: quorum systems for Raft and Paxos. `listed` takes explicit quorums, and
 * `brokenOnPurpose` skips the check that quorums intersect.
 */
export { type QuorumBug, quorumBugs } from '../problems/quorums/bugs.ts'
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
} from '../problems/quorums/quorums.ts'
export type { Weights } from '../problems/quorums/rules.ts'
