import {
  cluster,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  partition,
  scenario,
  seconds,
} from 'lightcone'
import { type LeaseServer, leaseLock, leaseServer } from 'lightcone/lease-lock'

type Nodes = Record<'n1' | 'n2' | 'n3', LeaseServer>

const servers = ['n1', 'n2', 'n3'] as const
const worker = lockWorker(leaseLock)
const workerOptions = { service: { servers, ttl: seconds(2) }, store: 'store', turns: 1 } as const

export default scenario({
  title:
    'A partitioned leader grants the lock, and the next leader grants it again with the same token',
  nodes: {
    ...cluster(3, leaseServer({ ttl: seconds(2), bug: 'answers-before-a-majority-knows' })),
    early: worker({ ...workerOptions, thinkTime: [0, 0], writes: 30 }),
    late: worker({ ...workerOptions, thinkTime: [ms(800), ms(900)] }),
    store: guardedStore(),
  },
  faults: servers.map((id) => ({
    when: (nodes: Nodes) => nodes[id].reign !== null,
    fault: partition([[id], servers.filter((other) => other !== id)]),
  })),
  until: seconds(4),
  violates: [mutualExclusionAtStore],
})
