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
} from 'lightcone'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'

const worker = lockWorker(leaseLock)
const service = { servers: ['n1', 'n2', 'n3'], ttl: seconds(1) }
const workerOptions = { service, store: 'store', turns: 1 }

export default scenario({
  title:
    'A paused worker writes after its lease has expired, to a store that does not check fencing tokens',
  nodes: {
    ...cluster(3, leaseServer({ ttl: seconds(1) })),
    early: worker({ ...workerOptions, thinkTime: [0, 0], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [ms(1_500), ms(1_600)] }),
    store: guardedStore({ checksTokens: false }),
  },
  faults: [at(seconds(1), pause('early', { lasts: seconds(2) }))],
  until: seconds(4),
  violates: [mutualExclusionAtStore],
})
