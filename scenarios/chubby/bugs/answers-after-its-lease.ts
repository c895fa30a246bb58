import {
  cluster,
  linearizable,
  ms,
  partitions,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyFileClient } from 'lightcone/chubby'

const bug = 'answers-after-its-lease'
const cell = ['c1', 'c2', 'c3'] as const
const clientOptions = {
  servers: cell,
  retryEvery: ms(100),
  operations: 60,
  thinkTime: [ms(50), ms(100)],
  bug,
} as const
const workload = registerWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title: 'A partitioned master serves stale reads after a new master is elected',
  nodes: {
    ...cluster(3, chubby({ lease: ms(500), longLease: ms(500), masterLease: ms(200), bug }), 'c'),
    writer: chubbyFileClient({ ...clientOptions, workload }),
    ...cluster(2, chubbyFileClient({ ...clientOptions, workload: reading }), 'reader'),
  },
  // Only replicas are partitioned, so clients still reach the old master.
  faults: [
    partitions({ every: seconds(1), lastFor: [seconds(2), seconds(3)], shapes: ['minority'] }),
  ],
  until: seconds(6),
  violates: [linearizable(registerModel())],
})
