import { ms, partitions } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'
import { createRaftScenario } from '../cluster.ts'

export default fillIn<typeof edition>({
  world: (answer) =>
    createRaftScenario(answer, {
      title: 'Leaders that are cut off',
      clients: 3,
      faults: [partitions({ every: ms(400), lastFor: [ms(200), ms(500)], shapes: ['minority'] })],
    }),
  seeds: 60,
})
