import {
  cluster,
  crashes,
  everyWorkerHasItsTurns,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  oneHolderAtATime,
  partitions,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { redlock, redlockInstance } from 'lightcone/redlock'

const instances = ['r1', 'r2', 'r3', 'r4', 'r5']
const worker = lockWorker(redlock)

export default scenario({
  title: 'Workers take turns with a lock on five instances, provided that they never pause',
  nodes: {
    ...cluster(5, redlockInstance({ longestTtl: seconds(1) }), 'r'),
    ...cluster(
      3,
      worker({ service: { servers: instances, ttl: seconds(1) }, store: 'store' }),
      'worker',
    ),
    store: guardedStore(),
  },
  // No pauses or slowdowns, which would outlast a lease: see a-pause-outlives-the-lease.
  faults: [
    crashes({ nodes: instances, atMost: 4, every: seconds(1), downFor: [ms(10), seconds(1)] }),
    partitions({ every: seconds(1), lastFor: [ms(100), seconds(1)] }),
  ],
  healAt: seconds(6),
  until: seconds(20),
  holds: [oneHolderAtATime, mutualExclusionAtStore, everyWorkerHasItsTurns()],
  reaches: [sometimes('a worker has the lock')],
})
