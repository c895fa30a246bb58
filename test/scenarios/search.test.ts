import { cases } from '../cases.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('search', {
  'swarm-test': 12,
  'client-repeats-until-answered': 4,
  'cancelled-queries-free-their-leaf': 4,
  'searches-under-chaos': cases(500, 4),
})
