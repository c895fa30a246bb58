import { createJoinScenario } from './a-node-joins.ts'

export default createJoinScenario(
  'Rendezvous hashing: a node joins, and gets the keys for which it has the highest score',
  'rendezvous',
)
