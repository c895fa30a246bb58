import {
  at,
  clog,
  crash,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyLock } from 'lightcone/chubby'

const worker = lockWorker(chubbyLock)
const service = { servers: ['c1'], lockDelay: seconds(1), retryEvery: ms(100) }
const workerOptions = { service, store: 'store', turns: 1 }

export default scenario({
  title: 'A lock-delay of one second does not protect against a write that is in flight for three',
  nodes: {
    c1: chubby({ lease: ms(500), longLease: ms(500), masterLease: ms(100) }),
    early: worker({ ...workerOptions, thinkTime: [0, ms(50)], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [seconds(1), ms(1_050)] }),
    store: guardedStore({ checksTokens: false }),
  },
  // The early worker's writes stay in flight for up to three seconds.
  faults: [
    at(ms(1_500), clog(['early'], ['store'], { lasts: seconds(3) })),
    at(ms(1_700), crash('early')),
  ],
  until: seconds(6),
  violates: [mutualExclusionAtStore],
})
