import {
  always,
  chaos,
  cluster,
  each,
  eventually,
  lateMessages,
  ms,
  part,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type CheckpointLeaseBug,
  checkpointingReplica,
  oneCheckpointAtATime,
} from 'lightcone/checkpoint-lease'
import { raft, raftInvariants } from 'lightcone/raft'

/** Reads a replica's nested Raft server. */
const log = part('log', raft)

const leaderTakesNoCheckpoint = always(
  'the leader takes no checkpoint',
  checkpointingReplica,
  each(
    (replica, { id }) =>
      !replica.isTaking || log.at(replica).role.type !== 'leader' || `${id} leads and takes one`,
  ),
)

/** After healing, a checkpoint begins whose predecessor all replicas know to be complete. */
const checkpointsGoOn = eventually('checkpoints go on', checkpointingReplica, (replicas) =>
  replicas.some(
    ({ isTaking, executed }) =>
      isTaking && replicas.every(({ checkpointed }) => checkpointed === executed - 1),
  ),
)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    takesMs: 200,
    leaseMs: 1_000,
    diskMs: 0,
    lossPercent: 0,
  },
  ({ bug, size, takesMs, leaseMs, diskMs, lossPercent }) => {
    const replica = checkpointingReplica({
      takes: ms(takesMs),
      lease: ms(leaseMs),
      electionTimeout: [ms(100), ms(200)],
      ...(bug !== '' && { bug: bug as CheckpointLeaseBug }),
    })
    return {
      title:
        'Followers take checkpoints one at a time for random sizes and leases, under crashes, partitions and late messages',
      swarm: {
        size: [2, 3, 3, 3, 5],
        takesMs: [200, 400],
        leaseMs: [500, 1_000],
        diskMs: [0, 0, 2],
        lossPercent: [0, 2],
      },
      nodes: cluster(size, replica),
      network: {
        latency: uniform(ms(1), ms(5)),
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        // Leases assume that clocks agree, and that no replica is paused or slow.
        chaos({
          atMost: size,
          every: ms(200),
          lastFor: [ms(5), ms(600)],
          exclude: ['pause', 'slow'],
        }),
        lateMessages({ every: ms(100), by: [ms(20), ms(800)] }),
      ],
      healAt: seconds(3),
      until: seconds(7),
      holds: [...raftInvariants, oneCheckpointAtATime, leaderTakesNoCheckpoint, checkpointsGoOn],
      reaches: [sometimes('a checkpoint is complete')],
    }
  },
)
