import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('spark', {
  'swarm-test': 12,
  'cached-parent-skips-a-stage': 1,
  'cached-repartition-is-rolled-back': 1,
  'lineage-rebuilds-what-was-lost': 1,
  'long-lineage-wants-a-checkpoint': 1,
  'page-rank-survives-dead-executors': 3,
  'random-repartition-after-a-fetch-failure': 1,
  'shuffle-files-are-gone': 1,
  'speculative-copy-wins': 1,
  'two-applications-under-chaos': 3,
})
