import { simulate, withParameters } from 'lightcone'
import { expect, test } from 'vitest'
import swarm from '../../scenarios/chubby/swarm-test.ts'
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
  'a-long-lease-outlives-its-master': 1,
  'a-waiting-write-ends-with-its-session': 1,
  'old-sessions-and-masters-answer-late': 1,
  'opens-race-with-an-ephemeral-file': 1,
  'a-retried-open-is-not-cached': 1,
  'each-replica-is-cut-off-in-turn': 2,
})

test('candidates that begin only after a failover have time for all their rounds', {
  tags: 'slow',
}, () => {
  const run = simulate(withParameters(swarm, { liveness: true }), { seed: 200_921 })
  expect(run.violations).toEqual([])
})
