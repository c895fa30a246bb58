/**
 * `lightcone/redlock`: the Redlock algorithm over independent servers, with its planted bugs.
 *
 * An `Instance` is the state of one of those servers.
 */
export { type RedlockBug, redlockBugs } from '../systems/redlock/bugs.ts'
export { type RedlockClusterOptions, redlockCluster } from '../systems/redlock/cluster.ts'
export {
  type Instance,
  type InstanceOptions,
  redlockInstance,
} from '../systems/redlock/instance.ts'
export { type Redlock, type RedlockOptions, redlock } from '../systems/redlock/lock.ts'
