// The public exports of `lightcone/fast-check`.

import { observeMocha } from '../../platform/corpus/current-test.ts'
import { observeModuleReads } from '../../platform/corpus/region/module-reads.ts'
import { watchForSkippedReplay } from './test-file-end.ts'

export { check } from './fast-check/check.ts'
export type { CheckOptions } from './fast-check/check-options.ts'
export { type FaultScheduleConstraints, faultSchedules } from './fast-check/fault-schedules.ts'
export type { FaultChoice, FaultKind } from './fast-check/faults.ts'
export {
  drawnOperations,
  type KeyedOperationConstraints,
  keyValueOperations,
  type OperationConstraints,
  operations,
  registerOperations,
  transactionOperations,
  transferInputs,
} from './fast-check/operations.ts'
export { type PinnedNetworkConstraints, pinnedNetworks } from './fast-check/pinned-networks.ts'
export { drawnFaults, type PlanConstraints, plans } from './fast-check/plans.ts'
export { seeds } from './fast-check/seeds.ts'

observeModuleReads()
observeMocha()
watchForSkippedReplay()
