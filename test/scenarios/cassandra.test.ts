import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('cassandra', {
  'replicas-converge-after-a-repair': 5,
  'quorum-reads-see-quorum-writes': 6,
  'swarm-test': 12,
  'hint-is-delivered': 3,
  'merkle-trees-find-one-row': 3,
  'retried-write-keeps-its-timestamp': 2,
  'repair-covers-only-what-it-compared': 2,
  'slow-read-repair-is-retried': 2,
  'two-compare-and-sets': 6,
  'serial-reads-disagree': 3,
  'nodes-join-and-leave-under-chaos': 5,
})
