import {
  at,
  cluster,
  constant,
  degrade,
  linearizable,
  ms,
  partitionOneWay,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyFileClient } from 'lightcone/chubby'

const bug = 'counts-its-lease-from-the-answer'
const cell = ['c1', 'c2', 'c3'] as const
const clientOptions = { servers: cell, retryEvery: ms(100), bug } as const
const workload = registerWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title: "A client lease that is counted from the reply outlasts the master's lease",
  nodes: {
    ...cluster(3, chubby({ lease: seconds(1), longLease: seconds(1), masterLease: ms(200) }), 'c'),
    writer: chubbyFileClient({
      ...clientOptions,
      workload,
      operations: 10,
      thinkTime: [ms(400), ms(900)],
    }),
    reader: chubbyFileClient({
      ...clientOptions,
      workload: reading,
      operations: 150,
      thinkTime: [ms(20), ms(50)],
    }),
  },
  faults: [
    at(0, degrade({ latency: constant(ms(200)) }, { from: cell, to: ['reader'] })),
    at(seconds(3), partitionOneWay(['reader'], cell, { lasts: seconds(2) })),
  ],
  until: seconds(6),
  violates: [linearizable(registerModel())],
})
