/**
 * `lightcone/ranges`: a range-sharded store with one Raft group per range. Ranges split, merge and
 * move.
 *
 * `rangeBank` is a client that transfers money across ranges, and `rangeSession` the client library
 * to embed in your own nodes.
 */
export {
  bankModel,
  everyTransferReturns,
  type RangeBankOptions,
  rangeBank,
} from '../systems/ranges/bank.ts'
export { type RangeBug, rangeBugs } from '../systems/ranges/bugs.ts'
export {
  everyRangeOperationReturns,
  type RangeClientOptions,
  rangeClient,
} from '../systems/ranges/client.ts'
export { type RangeClusterOptions, rangeCluster } from '../systems/ranges/cluster.ts'
export {
  type PlacementDriver,
  type PlacementDriverOptions,
  placementDriver,
} from '../systems/ranges/driver.ts'
export type { RangeStoreOptions } from '../systems/ranges/options.ts'
export { eachKeyHasOneRange, everyKeyIsServed } from '../systems/ranges/properties.ts'
export type { Range } from '../systems/ranges/range.ts'
export {
  type RangeSessionAnswer,
  type RangeSessionRequest,
  rangeSession,
} from '../systems/ranges/session.ts'
export { type RangeStore, rangeStore } from '../systems/ranges/store.ts'
