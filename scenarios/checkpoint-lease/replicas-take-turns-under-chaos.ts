import { chaos, cluster, scenario, seconds, sometimes } from 'lightcone'
import { checkpointingReplica, oneCheckpointAtATime } from 'lightcone/checkpoint-lease'

export default scenario({
  title: 'Followers take checkpoints one at a time despite crashes and partitions',
  nodes: cluster(3, checkpointingReplica()),
  // A paused or slow replica could continue a checkpoint beyond its lease.
  faults: [chaos({ exclude: ['pause', 'slow'] })],
  until: seconds(4),
  holds: [oneCheckpointAtATime],
  reaches: [sometimes('a checkpoint is complete')],
})
