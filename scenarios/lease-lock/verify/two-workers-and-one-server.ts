import {
  cluster,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'

const tick = ms(10)
const ttl = 2 * tick
const service = { servers: ['n1'], ttl, renewEvery: ttl, driftBound: 0 }
const worker = lockWorker(leaseLock)({
  service,
  store: 'store',
  turns: 1,
  writes: 2,
  every: tick,
  thinkTime: [ttl, ttl],
})

export default scenario({
  title:
    'Whether a lock is released or its lease expires, fencing tokens preserve mutual exclusion',
  nodes: {
    n1: leaseServer({ ttl, lookEvery: ttl, electionTimeout: [ttl, ttl], heartbeat: tick }),
    ...cluster(2, worker, 'worker'),
    store: guardedStore(),
  },
  until: seconds(1),
  holds: [mutualExclusionAtStore],
  verify: { network: 'ordered', clock: { tick, until: 5 * tick } },
})
