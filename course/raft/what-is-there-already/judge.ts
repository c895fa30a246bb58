import { ms, percent, uniform } from 'lightcone'
import { repair } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'
import { createRaftScenario } from '../cluster.ts'

export default repair<typeof edition>({
  world: (answer) =>
    createRaftScenario(answer, {
      title: 'Messages that overtake each other',
      clients: 5,
      network: { latency: uniform(ms(1), ms(100)), duplication: percent(30) },
    }),
  seeds: 150,
})
