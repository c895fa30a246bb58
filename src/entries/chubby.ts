/**
 * `lightcone/chubby`: a lock service with a small file system, with its clients and planted bugs.
 */
export { type ChubbyBug, chubbyBugs } from '../systems/chubby/bugs.ts'
export { chubby } from '../systems/chubby/chubby.ts'
export { chubbyClient } from '../systems/chubby/client.ts'
export type { ChubbyAnswer, ChubbyClient } from '../systems/chubby/client-state.ts'
export { type ChubbyClusterOptions, chubbyCluster } from '../systems/chubby/cluster.ts'
export {
  type ChubbyFileClientOptions,
  chubbyFileClient,
  everyFileOperationReturns,
} from '../systems/chubby/file-client.ts'
export { type ChubbyLockOptions, type ChubbyLocks, chubbyLock } from '../systems/chubby/lock.ts'
export type {
  AclNames,
  FileRequest,
  LockMode,
  Sequencer,
  Stat,
} from '../systems/chubby/messages.ts'
export type { ChubbyClientOptions, ChubbyOptions } from '../systems/chubby/options.ts'
export {
  chubbySafety,
  leasesAreNeverShortened,
  oneMasterAtATime,
} from '../systems/chubby/properties.ts'
export type { ChubbyReplica } from '../systems/chubby/state.ts'
