/**
 * `lightcone/raft`: Raft, with its properties and planted bugs.
 *
 * - `nobodyIsDeposed` checks that no leader steps down, in scenarios where it keeps its majority.
 * - `votesAreKept` checks that terms never decrease and votes never change within a term, and
 *   `votesAreForCurrentLogs` that a vote goes only to a candidate whose log is up to date.
 * - `matchIndexIsTrue` checks that followers have the entries that the leader believes, and
 *   `majoritiesCommit` that entries are committed by the paper's majority rule.
 * - `confirmedRoundsWereSent` checks that reads are confirmed only by heartbeats sent in the
 *   current term.
 * - `raftAdministrator` is a client that requests membership changes, and `everyChangeIsAnswered`
 *   checks that each is completed or refused.
 */

export { type RaftBug, raftBugs } from '../protocols/raft/bugs.ts'
export {
  everyChangeIsAnswered,
  type RaftAdministrator,
  type RaftAdministratorOptions,
  type RaftAdministratorStep,
  raftAdministrator,
} from '../protocols/raft/membership/administrator.ts'
export type { RaftOptions } from '../protocols/raft/options.ts'
export {
  followersKeepEntries,
  latestConfigurationIsUsed,
  votesAreForCurrentLogs,
} from '../protocols/raft/properties/follower-properties.ts'
export {
  confirmedRoundsWereSent,
  noVoteDuringLease,
  raftInvariants,
  readsAreConfirmed,
} from '../protocols/raft/properties/invariants.ts'
export {
  leadersAreMembers,
  leadersHaveVotes,
  majoritiesCommit,
  matchIndexIsTrue,
  nobodyIsDeposed,
} from '../protocols/raft/properties/leader-properties.ts'
export {
  commitIndexGrows,
  electionSafety,
  everyServerCatchesUp,
  leaderAppendOnly,
  leaderCompleteness,
  leaderIsElected,
  logMatching,
  raftProperties,
  raftSafety,
  raftStateMachineSafety,
  raftStatesAgree,
  votesAreKept,
} from '../protocols/raft/properties/properties.ts'
export type { RaftState } from '../protocols/raft/properties/server-view.ts'
export { raft } from '../protocols/raft/raft.ts'
export type { RaftServer } from '../protocols/raft/state.ts'
export { raftSwarmTest } from '../protocols/swarm-tests/raft.ts'
