import { createJoinScenario } from './a-node-joins.ts'

export default createJoinScenario(
  'Maglev hashing: a node joins, and besides the K/n keys that move to it, few others move',
  'maglev',
)
