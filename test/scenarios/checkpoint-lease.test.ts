import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('checkpoint-lease', {
  'swarm-test': 6,
  'a-holder-becomes-the-leader': 2,
  'a-holder-restarts-as-the-leader': 1,
})
