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

const bug = 'no-lock-delay'
const worker = lockWorker(chubbyLock)
const workerOptions = {
  service: { servers: ['c1'], lockDelay: seconds(5), retryEvery: ms(100) },
  store: 'store',
  turns: 1,
}

export default scenario({
  title:
    "A dead worker's lock is free at once, and its last write arrives after the next holder has started",
  nodes: {
    c1: chubby({ lease: ms(500), longLease: ms(500), masterLease: ms(100), bug }),
    early: worker({ ...workerOptions, thinkTime: [0, ms(50)], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [seconds(1), ms(1_050)] }),
    store: guardedStore({ checksTokens: false }),
  },
  faults: [
    at(ms(1_500), clog(['early'], ['store'], { lasts: seconds(3) })),
    at(ms(1_700), crash('early')),
  ],
  until: seconds(6),
  violates: [mutualExclusionAtStore],
})
