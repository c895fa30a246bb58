import {
  at,
  cluster,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  pause,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'

const worker = lockWorker(leaseLock)
const service = { servers: ['n1', 'n2', 'n3'], ttl: seconds(1) }
const workerOptions = { service, store: 'store', turns: 1 }

export default scenario({
  title:
    'A paused worker writes after its lease has expired, and the store rejects its stale fencing token',
  nodes: {
    ...cluster(3, leaseServer({ ttl: seconds(1) })),
    early: worker({ ...workerOptions, thinkTime: [0, 0], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [ms(1_500), ms(1_600)] }),
    store: guardedStore(),
  },
  faults: [at(seconds(1), pause('early', { lasts: seconds(2) }))],
  until: seconds(4),
  holds: [mutualExclusionAtStore],
  reaches: [sometimes('a write of an old holder is refused')],
})
