import { createJoinScenario } from './a-node-joins.ts'

export default createJoinScenario(
  'Jump hash: a node joins, and about K/n keys move to it, with no lookup table',
  'jump',
)
