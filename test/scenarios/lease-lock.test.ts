import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('lease-lock', {
  'workers-take-turns-under-chaos': 10,
  'swarm-test': 6,
  'a-minority-is-down': 1,
  'a-waiter-renews-too-late': 1,
  'a-token-stops-who-stood-still': 2,
  'a-lease-outlasts-its-leader': 1,
  'wall-clocks-jump': 1,
})
