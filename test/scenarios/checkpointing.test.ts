import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('checkpointing', {
  'a-snapshot-counts-the-money': 10,
  'a-token-is-lost': 10,
  'work-is-done': 10,
  'everybody-waits-for-another': 15,
  'coordinated-checkpoints-under-chaos': 10,
  'a-message-brings-a-checkpoint': 10,
  'replay-from-the-log': 10,
  'orphans-go-back': 10,
  'others-remember-the-order': 10,
  'aligned-barriers-under-chaos': 8,
  'barriers-overtake-data': 8,
})
