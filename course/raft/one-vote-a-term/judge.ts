import { fillIn } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'
import { createRaftScenario } from '../cluster.ts'

export default fillIn<typeof edition>({
  world: (answer) => createRaftScenario(answer, { title: 'Three servers, of which any may fail' }),
  seeds: 60,
})
