import {
  at,
  crash,
  isolate,
  linearizable,
  ms,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyFileClient } from 'lightcone/chubby'

const bug = 'serves-before-all-know-the-new-master'
const cell = ['c1'] as const
const clientOptions = { servers: cell, retryEvery: ms(100), bug } as const
const workload = registerWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title: 'A new master serves at once, without knowing which clients have cached copies',
  nodes: {
    c1: chubby({ lease: seconds(2), longLease: seconds(2), masterLease: ms(100), bug }),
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
  faults: [
    at(seconds(2), isolate('reader', { lasts: seconds(2) })),
    at(seconds(2), crash('c1', { lasts: ms(10) })),
  ],
  until: seconds(5),
  violates: [linearizable(registerModel())],
})
