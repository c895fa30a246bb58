import { crashes, ms } from 'lightcone'
import { repair } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'
import { createRaftScenario } from '../cluster.ts'

export default repair<typeof edition>({
  world: (answer) =>
    createRaftScenario(answer, {
      title: 'Servers that crash for a moment',
      faults: [crashes({ every: ms(150), downFor: [ms(1), ms(20)] })],
    }),
  seeds: 60,
})
