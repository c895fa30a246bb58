/**
 * `lightcone/viewstamped-replication`: Viewstamped Replication, with its properties and planted
 * bugs. `viewsAreLeftForGood` checks that a replica's view number never decreases.
 */
export {
  type ViewstampedReplicationBug,
  viewstampedReplicationBugs,
} from '../protocols/viewstamped-replication/bugs.ts'
export {
  oneLogPerView,
  preparedOperationsAreKept,
  viewCompleteness,
  viewsAreLeftForGood,
  viewstampedInvariants,
  viewstampedPrimary,
  viewstampedStateMachineSafety,
  viewstampedStatesAgree,
} from '../protocols/viewstamped-replication/properties.ts'
export type {
  ViewstampedReplica,
  ViewstampedReplicationOptions,
} from '../protocols/viewstamped-replication/state.ts'
export { viewstampedReplication } from '../protocols/viewstamped-replication/viewstamped-replication.ts'
