import {
  at,
  cluster,
  isolate,
  linearizable,
  ms,
  percent,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyFileClient } from 'lightcone/chubby'

const clientOptions = { servers: ['c1', 'c2', 'c3'], retryEvery: ms(100) } as const
const workload = registerWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title:
    'A clock that drifts beyond the assumed bound stretches a lease, and its client reads stale cached data',
  nodes: {
    ...cluster(3, chubby({ lease: seconds(1), longLease: seconds(1), masterLease: ms(200) }), 'c'),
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
      thinkTime: [ms(5), ms(10)],
    }),
  },
  clocks: { reader: { drift: -percent(70) } },
  faults: [at(seconds(2), isolate('reader', { lasts: seconds(3) }))],
  until: seconds(6),
  violates: [linearizable(registerModel())],
})
