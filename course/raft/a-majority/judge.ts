import { at, degrade, ms, percent, uniform } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'
import { createRaftScenario } from '../cluster.ts'

export default fillIn<typeof edition>({
  world: (answer) =>
    createRaftScenario(answer, {
      title: 'A slow network that duplicates messages',
      servers: 5,
      clients: 1,
      faults: [at(0, degrade({ latency: uniform(ms(1), ms(250)), duplication: percent(50) }))],
    }),
  seeds: 60,
})
