import { ms, partitions } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'
import { createRaftScenario } from '../cluster.ts'

export default fillIn<typeof edition>({
  world: (answer) =>
    createRaftScenario(answer, {
      title: 'Leaders that are cut off, and go on writing',
      clients: 8,
      faults: [partitions({ every: ms(400), lastFor: [ms(300), ms(600)], shapes: ['minority'] })],
    }),
  seeds: 150,
})
