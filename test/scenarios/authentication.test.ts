import { cases } from '../cases.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('authentication', {
  'swarm-test': 12,
  'retired-key-is-refused': 4,
  'letters-under-chaos': cases(500, 4),
})
