import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('scheduling', {
  'a-little-patience-for-locality': 1,
  'a-small-job-comes-behind-a-large-one': 1,
  'cpu-user-meets-memory-user': 1,
  'users-share-a-cluster-under-chaos': 3,
})
