import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('chubby', {
  'swarm-test': 6,
  'files-under-chaos': 12,
  'workers-take-turns-under-chaos': 12,
  'a-primary-writes-its-name-into-its-lock': 10,
  'a-master-dies-and-nobody-notices': 3,
  'sessions-outlive-their-leases': 3,
  'a-result-arrives-after-a-failover': 4,
  'a-lock-delay-outlives-its-file-and-master': 2,
  'lock-requests-are-withdrawn': 2,
  'a-grace-period-ends': 3,
  'a-write-waits-for-who-is-cut-off': 5,
  'a-late-write-is-refused-by-its-sequencer': 3,
})
