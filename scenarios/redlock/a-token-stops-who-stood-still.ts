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
import { redlock, redlockInstance } from 'lightcone/redlock'

const instances = ['r1']
const worker = lockWorker(redlock)
const workerOptions = { service: { servers: instances, ttl: seconds(1) }, store: 'store', turns: 1 }

export default scenario({
  title: 'A single instance provides fencing tokens, so the store rejects a former lock holder',
  nodes: {
    ...cluster(1, redlockInstance({ longestTtl: seconds(1) }), 'r'),
    early: worker({ ...workerOptions, thinkTime: [0, 0], writes: 100 }),
    late: worker({ ...workerOptions, thinkTime: [seconds(1), ms(1_050)] }),
    store: guardedStore(),
  },
  faults: [at(ms(500), pause('early', { lasts: seconds(2) }))],
  until: seconds(4),
  holds: [mutualExclusionAtStore],
  reaches: [sometimes('a write of an old holder is refused')],
})
