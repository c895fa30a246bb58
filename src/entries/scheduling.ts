/**
 * `lightcone/scheduling`: FIFO, fair and dominant-resource scheduling with delay scheduling and
 * preemption, and planted bugs.
 *
 * - A `TimedJob` is a synthetic job whose tasks only take time. An `Entitlement` is a user's weight
 *   and minimum share, and a `Claim` adds the user's demand.
 * - `sharingIncentive` checks that no user stays worse off than under a static split of the
 *   cluster. A `Submission` holds a job's scheduling parameters.
 */
export { type SchedulingBug, schedulingBugs } from '../protocols/scheduling/bugs.ts'
export { schedulingInvariants } from '../protocols/scheduling/invariants.ts'
export { type NodeManagerOptions, nodeManager } from '../protocols/scheduling/node-manager.ts'
export type {
  SchedulerOptions,
  SchedulingPolicy,
  Submission,
} from '../protocols/scheduling/options.ts'
export {
  capacityNeverExceeded,
  type FairnessOptions,
  maxMinFairness,
  noJobStarves,
  sharingIncentive,
} from '../protocols/scheduling/properties.ts'
export {
  type ResourceManager,
  type ResourceManagerOptions,
  resourceManager,
  type TimedJob,
} from '../protocols/scheduling/resource-manager.ts'
export type { Resources } from '../protocols/scheduling/resources.ts'
export {
  type Claim,
  dominantResourceShares,
  type Entitlement,
  fairShares,
} from '../protocols/scheduling/shares.ts'
export type { Scheduler } from '../protocols/scheduling/state.ts'
export type { TaskRunner } from '../protocols/scheduling/worker.ts'
