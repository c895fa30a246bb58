import {
  cluster,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { redlock, redlockInstance } from 'lightcone/redlock'

const instances = ['r1', 'r2', 'r3', 'r4', 'r5'] as const
const worker = lockWorker(redlock)
const workerOptions = { service: { servers: instances, ttl: seconds(2) }, store: 'store' }

export default scenario({
  title: "A client that abandons a lock attempt deletes the holder's keys",
  nodes: {
    ...cluster(5, redlockInstance({ longestTtl: seconds(2), bug: 'deletes-any-key' }), 'r'),
    early: worker({ ...workerOptions, turns: 1, thinkTime: [0, 0], writes: 30 }),
    late: worker({ ...workerOptions, turns: 1, thinkTime: [ms(300), ms(400)] }),
    store: guardedStore(),
  },
  until: seconds(4),
  violates: [mutualExclusionAtStore],
})
