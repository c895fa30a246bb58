/**
 * `lightcone/raft`: Raft, with its properties and planted bugs.
 *
 * `nobodyIsDeposed` checks that no leader steps down, in scenarios where it keeps its majority.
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
  latestConfigurationIsUsed,
  votesAreForCurrentLogs,
} from '../protocols/raft/properties/follower-properties.ts'
export {
  confirmedRoundsWereSent,
  noVoteDuringLease,
  raftInvariants,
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
export type { Server as RaftServer } from '../protocols/raft/state.ts'
