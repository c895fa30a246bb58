import {
  at,
  cluster,
  crash,
  everyWorkerHasItsTurns,
  guardedStore,
  lockWorker,
  ms,
  oneHolderAtATime,
  scenario,
  seconds,
  traceProperty,
} from 'lightcone'
import { leaseLock, leaseLockCluster } from 'lightcone/lease-lock'

const { nodes, client, safety } = leaseLockCluster({ ttl: seconds(1) })
// Each turn is longer than a lease.
const worker = lockWorker(leaseLock)({ service: client, store: 'store', turns: 1, writes: 25 })

const noLeaseExpires = traceProperty('no lease expires', {
  memory: () => ({}),
  atEnd: (_memory, { notes }) =>
    !notes.has('a lease ends') && !notes.has('a worker loses the lock'),
})

export default scenario({
  title: 'With one of three servers down, workers renew their leases and release the lock in turn',
  nodes: { ...nodes, ...cluster(3, worker, 'w'), store: guardedStore() },
  // The clients try n1 first.
  faults: [at(0, crash('n1'))],
  until: ms(6_500),
  holds: [...safety, oneHolderAtATime, noLeaseExpires, everyWorkerHasItsTurns()],
})
