import {
  chaos,
  crashes,
  lateMessages,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { type CheckpointLeaseBug, checkpointLeaseCluster } from 'lightcone/checkpoint-lease'
import { permanentFaultsAmong } from '../replicas/group-faults.ts'

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    takesMs: 300,
    /** By how much a lease is longer than a checkpoint. */
    spareMs: 400,
    diskMs: 0,
    lossPercent: 0,
    /** Crashes a minority of the replicas for good. */
    liveness: false,
  },
  ({ bug, size, takesMs, spareMs, diskMs, lossPercent, liveness: hasDeadReplicas }) => {
    const lease = ms(takesMs + spareMs)
    const { nodes, servers, safety, liveness } = checkpointLeaseCluster({
      servers: size,
      takes: ms(takesMs),
      lease,
      electionTimeout: [ms(120), ms(240)],
      heartbeat: ms(60),
      ...(bug !== '' && { bug: bug as CheckpointLeaseBug }),
    })
    const healAt = seconds(2.5)
    // A checkpoint, the wait for the next grant, and a heartbeat that announces it.
    const turn = ms(takesMs + 200)
    // An election, the lease of before, and a turn for each follower. Lost messages and dead replicas waste leases.
    const recovery =
      seconds(1) + lease + (size - 1) * (lossPercent > 0 || hasDeadReplicas ? 3 * lease : turn)
    return {
      title:
        'Followers take checkpoints one at a time for random sizes and leases, under crashes, partitions and late messages',
      unboundedOutages: true,
      swarm: {
        size: [2, 2, 3, 3, 3, 3, 4, 5],
        takesMs: [50, 300, 300],
        spareMs: [150, 400],
        diskMs: [0, 0, 2],
        lossPercent: [0, 0, 0, 1],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes,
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
          every: ms(300),
          lastFor: [ms(5), ms(600)],
          exclude: ['pause', 'slow'],
        }),
        // Restarts and failovers that are over before a lease is.
        crashes({ atMost: size, every: ms(500), downFor: [ms(1), ms(100)] }),
        lateMessages({ every: ms(100), by: [ms(20), ms(800)] }),
        ...(hasDeadReplicas ? [permanentFaultsAmong(servers, { kinds: ['crash'] })] : []),
      ],
      healAt,
      until: healAt + recovery,
      holds: [...safety, ...liveness],
      reaches: [sometimes('a checkpoint is complete')],
    }
  },
)
