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
import { redlock, redlockInstance } from 'lightcone/redlock'

const instances = ['r1', 'r2', 'r3', 'r4', 'r5']
const worker = lockWorker(redlock)
const workerOptions = { service: { servers: instances, ttl: seconds(1) }, store: 'store', turns: 1 }

export default scenario({
  title:
    'A paused worker does not know that its lock has expired, and the store has no fencing token to check',
  nodes: {
    ...cluster(5, redlockInstance({ longestTtl: seconds(1) }), 'r'),
    early: worker({ ...workerOptions, thinkTime: [0, 0], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [seconds(1), ms(1_050)] }),
    store: guardedStore(),
  },
  faults: [at(ms(500), pause('early', { lasts: seconds(2) }))],
  until: seconds(4),
  violates: [mutualExclusionAtStore],
})
