import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('redlock', {
  'swarm-test': 6,
  'a-minority-is-down': 1,
  'a-lock-ends-with-its-shortest-grant': 1,
})
