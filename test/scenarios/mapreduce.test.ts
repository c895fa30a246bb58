import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('mapreduce', {
  'swarm-test': 12,
  'combiner-saves-the-network': 1,
  'one-slow-disk': 1,
  'skewed-key': 1,
  'three-jobs-under-chaos': 3,
  'two-attempts-commit': 3,
  'word-count-survives-dead-workers': 3,
  'worker-dies-after-its-maps': 1,
})
