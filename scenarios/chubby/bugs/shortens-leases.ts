import {
  at,
  crash,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  partition,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyLock } from 'lightcone/chubby'

const bug = 'shortens-leases'
const worker = lockWorker(chubbyLock)
const workerOptions = {
  service: { servers: ['c1'], lockDelay: ms(1), retryEvery: ms(100) },
  store: 'store',
  turns: 1,
}

export default scenario({
  title:
    'A new master grants shorter leases than the old one promised, so two workers hold the lock',
  nodes: {
    c1: chubby({ lease: ms(500), longLease: seconds(5), busyFrom: 1, masterLease: ms(100), bug }),
    early: worker({ ...workerOptions, thinkTime: [0, ms(50)], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [seconds(1), ms(1_050)] }),
    store: guardedStore({ checksTokens: false }),
  },
  // The early worker still reaches the store, but not the cell.
  faults: [
    at(seconds(2), partition([['c1'], ['early']], { lasts: seconds(3) })),
    at(seconds(2), crash('c1', { lasts: ms(10) })),
  ],
  until: seconds(6),
  violates: [mutualExclusionAtStore],
})
