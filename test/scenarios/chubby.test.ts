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
  'a-dead-client-delays-a-new-master': 1,
  'a-lock-client-loses-and-regains-its-lock': 1,
  'a-session-is-saved-and-then-lost': 1,
  'a-shared-lock-has-the-longest-lock-delay': 1,
  'acls-and-limits-refuse-requests': 1,
  'handles-and-locks-survive-a-failover': 1,
  'late-messages-change-no-response': 1,
  'waiters-get-a-lock-in-order': 1,
})
