import { guardedStore, lockWorker, ms, mutualExclusionAtStore, scenario, seconds } from 'lightcone'
import { redlock, redlockInstance } from 'lightcone/redlock'

const worker = lockWorker(redlock)
const workerOptions = {
  service: { servers: ['r1'], ttl: ms(100), timeout: ms(50), driftBound: 0 },
  store: 'store',
  turns: 1,
  writes: 2,
  every: ms(50),
  thinkTime: [0, 0],
} as const

export default scenario({
  title: 'Fencing tokens preserve mutual exclusion for any timing of leases and messages',
  nodes: {
    r1: redlockInstance({ longestTtl: ms(100) }),
    early: worker(workerOptions),
    late: worker(workerOptions),
    store: guardedStore(),
  },
  until: seconds(1),
  holds: [mutualExclusionAtStore],
  verify: { clock: { tick: ms(50), until: ms(200) } },
})
