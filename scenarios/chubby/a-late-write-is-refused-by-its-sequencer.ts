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
  sometimes,
} from 'lightcone'
import { chubby, chubbyLock } from 'lightcone/chubby'

const worker = lockWorker(chubbyLock)
const service = { servers: ['c1'], lockDelay: ms(1), retryEvery: ms(100) }
const plan = { service, store: 'store', turns: 1 }

export default scenario({
  title:
    "A dead worker's delayed write arrives under a new lock holder and is refused by its stale sequencer",
  nodes: {
    c1: chubby({ lease: ms(500), longLease: ms(500), masterLease: ms(100) }),
    early: worker({ ...plan, thinkTime: [0, ms(50)], writes: 100 }),
    late: worker({ ...plan, thinkTime: [seconds(1), ms(1_050)] }),
    store: guardedStore(),
  },
  // The early worker's writes stay in flight for up to three seconds.
  faults: [
    at(ms(1_500), clog(['early'], ['store'], { lasts: seconds(3) })),
    at(ms(1_700), crash('early')),
  ],
  until: seconds(6),
  holds: [mutualExclusionAtStore],
  reaches: [sometimes('a write of an old holder is refused')],
})
