/**
 * `lightcone/zookeeper`: ZooKeeper and its atomic broadcast, with clients, properties and planted
 * bugs.
 *
 * - `leadership` checks that each epoch has at most one leader, and `processConsistency` that a
 *   synchronized follower's history is a prefix of its leader's.
 * - `acknowledgedIsLogged` checks that followers have logged what their leader counts as
 *   acknowledged. A `Prefix` is the length and last zxid of a history prefix.
 */

export { type ZookeeperBug, zookeeperBugs } from '../systems/zookeeper/bugs.ts'
export {
  type Watch,
  type ZookeeperAnswer,
  type ZookeeperClient,
  type ZookeeperClientOptions,
  zookeeperClient,
} from '../systems/zookeeper/client.ts'
export { type ZookeeperClusterOptions, zookeeperCluster } from '../systems/zookeeper/cluster.ts'
export {
  type ZookeeperLockOptions,
  type ZookeeperLocks,
  zookeeperLock,
} from '../systems/zookeeper/lock.ts'
export type { Operation, Stat, ZookeeperRequest } from '../systems/zookeeper/messages.ts'
export type { ZookeeperOptions } from '../systems/zookeeper/options.ts'
export {
  fifoClientOrder,
  notificationBeforeChange,
  oneLiveSessionPerLock,
} from '../systems/zookeeper/properties.ts'
export type { ZookeeperServer } from '../systems/zookeeper/state.ts'
export {
  everyStoreOperationReturns,
  type ZookeeperStoreClientOptions,
  zookeeperStoreClient,
} from '../systems/zookeeper/store-client.ts'
export { type ZabBug, zabBugs } from '../systems/zookeeper/zab/bugs.ts'
export type { Prefix, Snapshot, Transaction, Zxid } from '../systems/zookeeper/zab/history.ts'
export {
  acknowledgedIsLogged,
  epochPromisesAreKept,
  zabInvariants,
} from '../systems/zookeeper/zab/invariants.ts'
export {
  leaderLogCompleteness,
  monotonicRead,
  primaryIntegrity,
  processConsistency,
} from '../systems/zookeeper/zab/leader-properties.ts'
export type { ZabOptions } from '../systems/zookeeper/zab/options.ts'
export {
  agreement,
  committedLogDurability,
  everyServerIsSynchronized,
  globalPrimaryOrder,
  integrity,
  leadership,
  localPrimaryOrder,
  prefixConsistency,
  totalOrder,
  zabSafety,
} from '../systems/zookeeper/zab/properties.ts'
export type { ZabServer } from '../systems/zookeeper/zab/state.ts'
export { zab } from '../systems/zookeeper/zab/zab.ts'
export { zookeeper } from '../systems/zookeeper/zookeeper.ts'
