import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { raftInvariants } from '../../../protocols/raft/properties/invariants.ts'
import { leaderIsElected } from '../../../protocols/raft/properties/properties.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { restrictToHost } from '../../../simulator/properties/parts/part-properties.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { LeaseLockOptions } from './lock.ts'
import { renewalsAreConfirmed } from './properties.ts'
import { type LeaseServerOptions, leaseServer, serverShape } from './server.ts'

/** Options of `leaseLockCluster`: those of each server, and their number. */
export interface LeaseLockClusterOptions extends LeaseServerOptions, ServerNaming {
  /** The number of servers. @defaultValue 3 */
  readonly servers?: number
}

const checkOptions = is.options<LeaseLockClusterOptions>({
  ...serverShape,
  servers: is.nodeCount(),
  prefix: is.string(),
})

/**
 * Creates a lease lock service with the servers `n1`, `n2`, …, and its properties.
 * `client` holds the options for `leaseLock`, including the servers' `ttl`.
 * @throws UsageError if an option is invalid.
 */
export function leaseLockCluster(
  options: LeaseLockClusterOptions = {},
): SystemCluster<LeaseLockOptions> {
  const { servers: count = 3, prefix, ...server } = checkOptions(options, 'leaseLockCluster()')
  const { ttl, bug } = server
  const nodes = cluster(count, leaseServer(server), prefix)
  const servers = Object.keys(nodes)
  return {
    nodes,
    servers,
    client: { servers, ...(ttl !== undefined && { ttl }), ...(bug && { bug }) },
    safety: shippedList('lease-lock safety', [
      ...restrictToHost(leaseServer, raftInvariants),
      renewalsAreConfirmed,
    ]),
    liveness: restrictToHost(leaseServer, [leaderIsElected()]),
  }
}
