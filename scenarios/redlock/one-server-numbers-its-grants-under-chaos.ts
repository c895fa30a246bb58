import {
  chaos,
  cluster,
  everyWorkerHasItsTurns,
  fencingTokensIncrease,
  guardedStore,
  lockWorker,
  mutualExclusionAtStore,
  oneHolderAtATime,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { redlock, redlockInstance } from 'lightcone/redlock'

const worker = lockWorker(redlock)
const service = { servers: ['r1'], ttl: seconds(1) }

export default scenario({
  title: 'Workers with fencing tokens from a single instance get exclusive access under chaos',
  nodes: {
    r1: redlockInstance({ longestTtl: seconds(1) }),
    ...cluster(3, worker({ service, store: 'store' }), 'worker'),
    store: guardedStore(),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(14),
  holds: [
    oneHolderAtATime,
    fencingTokensIncrease,
    mutualExclusionAtStore,
    everyWorkerHasItsTurns(),
  ],
  reaches: [sometimes('a worker has the lock')],
})
