import {
  at,
  cluster,
  crash,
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
  title: 'Instances that restart without their keys grant a lock that is still held',
  nodes: {
    ...cluster(5, redlockInstance({ longestTtl: seconds(2), bug: 'comes-back-empty' }), 'r'),
    early: worker({ ...workerOptions, turns: 1, thinkTime: [0, 0], writes: 30 }),
    late: worker({ ...workerOptions, turns: 1, thinkTime: [ms(300), ms(400)] }),
    store: guardedStore(),
  },
  faults: instances
    .slice(0, 3)
    .map((id, index) => at(ms(500 + 100 * index), crash(id, { lasts: ms(10) }))),
  until: seconds(4),
  violates: [mutualExclusionAtStore],
})
