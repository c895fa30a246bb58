import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('ranges', {
  'a-bank-in-several-ranges': 2,
  'a-client-has-an-old-route': 2,
  'a-range-merges-while-a-replica-lags': 4,
  'a-range-moves-replica-by-replica': 2,
  'a-range-splits-under-writes': 2,
  'a-range-splits-while-it-moves': 1,
  'the-result-of-a-merge-is-late': 1,
  'stale-commands-have-no-effect': 1,
  'a-merge-freezes-its-source': 1,
  'replicas-apply-a-split-late': 1,
  'busy-ranges-split-and-spread': 2,
  'ranges-under-chaos': 4,
  'swarm-test': 6,
})
