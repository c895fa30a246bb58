import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { oneHolderAtATime } from '../../../protocols/problems/workloads/lock-properties.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { eventually } from '../../../simulator/properties/eventually.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { type InstanceOptions, instanceShape, redlockInstance } from './instance.ts'
import { type RedlockOptions, redlock } from './lock.ts'

/** Options of `redlockCluster`: those of each instance, and their number. */
export interface RedlockClusterOptions extends InstanceOptions {
  /** The number of instances. @defaultValue 5 */
  readonly servers?: number
}

const checkOptions = is.options<RedlockClusterOptions>({
  ...instanceShape,
  servers: is.nodeCount(),
})

/** Liveness: after healing, a client holds a lock, or none wants one. */
const lockIsGranted = eventually(
  'a lock is granted',
  redlock,
  (clients) =>
    clients.some(({ current }) => current?.isHeld) ||
    clients.every(({ current }) => current === null) ||
    'clients wait, and none has a lock',
)

/**
 * Creates the independent Redlock instances `r1`, `r2`, …. They share no state, so the properties
 * are about the clients. `client` holds the options for `redlock`, whose `ttl` is set to the
 * instances' `longestTtl`.
 * @throws UsageError if an option is invalid.
 */
export function redlockCluster(options: RedlockClusterOptions = {}): SystemCluster<RedlockOptions> {
  const { servers: count = 5, ...instance } = checkOptions(options, 'redlockCluster()')
  const { longestTtl: ttl } = instance
  const nodes = cluster(count, redlockInstance(instance), 'r')
  const servers = Object.keys(nodes)
  return {
    nodes,
    servers,
    client: { servers, ...(ttl !== undefined && { ttl }) },
    safety: shippedList('redlock safety', [
      { ...oneHolderAtATime, optionalKinds: oneHolderAtATime.kinds },
    ]),
    liveness: shippedList('redlock liveness', [
      { ...lockIsGranted, optionalKinds: lockIsGranted.kinds },
    ]),
  }
}
