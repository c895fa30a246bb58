import {
  at,
  cluster,
  isolate,
  linearizable,
  ms,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyFileClient } from 'lightcone/chubby'

const bug = 'changes-without-waiting-for-caches'
const cell = ['c1', 'c2', 'c3'] as const
const clientOptions = { servers: cell, retryEvery: ms(100), bug } as const
const workload = registerWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title:
    'A write does not wait for cache invalidation, so a partitioned client keeps reading stale data',
  nodes: {
    ...cluster(3, chubby({ lease: seconds(1), masterLease: ms(200), bug }), 'c'),
    writer: chubbyFileClient({
      ...clientOptions,
      workload,
      operations: 15,
      thinkTime: [ms(200), ms(400)],
    }),
    reader: chubbyFileClient({
      ...clientOptions,
      workload: reading,
      operations: 150,
      thinkTime: [ms(20), ms(50)],
    }),
  },
  faults: [at(ms(1_500), isolate('reader', { lasts: ms(900) }))],
  until: seconds(4),
  violates: [linearizable(registerModel())],
})
