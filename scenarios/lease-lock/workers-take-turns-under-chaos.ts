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
import { leaseLock, leaseServer } from 'lightcone/lease-lock'

const servers = ['n1', 'n2', 'n3']
const worker = lockWorker(leaseLock)

export default scenario({
  title: 'Workers with a Raft-backed lease lock get exclusive access to a store under chaos',
  nodes: {
    ...cluster(3, leaseServer({ ttl: seconds(1) })),
    ...cluster(3, worker({ service: { servers, ttl: seconds(1) }, store: 'store' }), 'worker'),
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
  reaches: [sometimes('a worker has the lock'), sometimes('a lease ends')],
})
