import { itPassesScenarios } from '../../scenarios/passing-scenarios.ts'

itPassesScenarios('caching', {
  'two-regions-converge-after-chaos': 500,
  'cold-cluster-warms-up': 200,
  'write-from-the-far-region': 200,
})
