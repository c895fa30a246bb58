import {
  at,
  clog,
  cluster,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  partitionOneWay,
  scenario,
  seconds,
} from 'lightcone'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'

const servers = ['n1', 'n2', 'n3'] as const
const worker = lockWorker(leaseLock)
const service = { servers, ttl: seconds(1), bug: 'takes-it-without-a-lease' } as const
const workerOptions = { service, store: 'store', turns: 1 } as const

export default scenario({
  title: 'A worker receives a grant long after its lease has expired, while another holds the lock',
  nodes: {
    ...cluster(3, leaseServer({ ttl: seconds(1) })),
    first: worker({ ...workerOptions, thinkTime: [0, 0], writes: 25 }),
    second: worker({ ...workerOptions, thinkTime: [ms(700), ms(700)], writes: 10 }),
    third: worker({ ...workerOptions, thinkTime: [ms(800), ms(800)], writes: 60 }),
    store: guardedStore({ checksTokens: false }),
  },
  faults: [
    // The second worker's grant is delayed by two seconds, and its renewals are lost.
    at(ms(1_350), clog([...servers], ['second'], { lasts: seconds(2) })),
    at(seconds(2), partitionOneWay(['second'], [...servers], { lasts: seconds(2) })),
  ],
  until: seconds(6),
  violates: [mutualExclusionAtStore],
})
