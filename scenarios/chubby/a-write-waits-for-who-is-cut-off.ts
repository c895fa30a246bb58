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
  sometimes,
} from 'lightcone'
import { chubby, chubbyFileClient, everyFileOperationReturns } from 'lightcone/chubby'

const clientOptions = { servers: ['c1', 'c2', 'c3'], retryEvery: ms(100) } as const
const workload = registerWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title: "A write waits until a partitioned client's lease, and so its cached copy, has expired",
  nodes: {
    ...cluster(3, chubby({ lease: seconds(1), masterLease: ms(200) }), 'c'),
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
  healAt: seconds(3),
  until: seconds(10),
  holds: [linearizable(registerModel()), everyFileOperationReturns()],
  reaches: [sometimes('a change waits for copies to be forgotten')],
})
