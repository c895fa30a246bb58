import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { raftInvariants } from '../../../protocols/raft/properties/invariants.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { restrictToHost } from '../../../simulator/properties/parts/part-properties.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import {
  checkpointsFollowLeases,
  everyFollowerTakesACheckpoint,
  leaderTakesNoCheckpoint,
  oneCheckpointAtATime,
} from './properties.ts'
import { type CheckpointingReplicaOptions, checkpointingReplica, replicaShape } from './replica.ts'

/** Options of `checkpointLeaseCluster`: those of each replica, and their number. */
export interface CheckpointLeaseClusterOptions extends CheckpointingReplicaOptions, ServerNaming {
  /** The number of replicas, at least 2, since the leader takes no checkpoint. @defaultValue 3 */
  readonly servers?: number
}

const checkOptions = is.options<CheckpointLeaseClusterOptions>({
  ...replicaShape,
  servers: is.nodeCount({ min: 2 }),
  prefix: is.string(),
})

/**
 * Creates the checkpointing replicas `n1`, `n2`, …, and their properties. They have no clients, so
 * `client` is empty.
 * @throws UsageError if an option is invalid.
 */
export function checkpointLeaseCluster(
  options: CheckpointLeaseClusterOptions = {},
): SystemCluster<object> {
  const {
    servers: count = 3,
    prefix,
    ...replica
  } = checkOptions(options, 'checkpointLeaseCluster()')
  const nodes = cluster(count, checkpointingReplica(replica), prefix)
  return {
    nodes,
    servers: Object.keys(nodes),
    client: {},
    safety: shippedList('checkpoint-lease safety', [
      ...restrictToHost(checkpointingReplica, raftInvariants),
      oneCheckpointAtATime,
      leaderTakesNoCheckpoint,
      checkpointsFollowLeases,
    ]),
    liveness: [everyFollowerTakesACheckpoint],
  }
}
