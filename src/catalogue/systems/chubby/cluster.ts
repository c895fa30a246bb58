import { multiPaxosInvariants } from '../../../protocols/paxos/multi/invariants.ts'
import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { chubby } from './chubby.ts'
import { clientInvariants } from './invariants/clients.ts'
import { mastersHonourLeases } from './invariants/leases.ts'
import { locksAreConsistent, masterInvariants } from './invariants/master.ts'
import { type ChubbyClientOptions, type ChubbyOptions, cellShape } from './options.ts'
import { chubbySafety, failoverIsAcknowledgedFirst, masterServes } from './properties.ts'

/** Options of `chubbyCluster`: those of each replica, and their number. */
export interface ChubbyClusterOptions extends ChubbyOptions, ServerNaming {
  /** The number of replicas. @defaultValue 5 */
  readonly servers?: number
}

const checkOptions = is.options<ChubbyClusterOptions>({
  ...cellShape,
  servers: is.nodeCount(),
  prefix: is.string(),
})

/**
 * Creates a Chubby cell with the replicas `n1`, `n2`, …, and its properties.
 * @throws UsageError if an option is invalid.
 */
export function chubbyCluster(
  options: ChubbyClusterOptions = {},
): SystemCluster<ChubbyClientOptions> {
  const { servers: count = 5, prefix, ...replica } = checkOptions(options, 'chubbyCluster()')
  const { driftBound, bug } = replica
  const nodes = cluster(count, chubby(replica), prefix)
  const servers = Object.keys(nodes)
  return {
    nodes,
    servers,
    client: { servers, ...(driftBound !== undefined && { driftBound }), ...(bug && { bug }) },
    safety: shippedList('chubby safety', [
      ...chubbySafety,
      failoverIsAcknowledgedFirst,
      ...clientInvariants,
      ...masterInvariants,
      mastersHonourLeases,
      locksAreConsistent,
      ...multiPaxosInvariants(count),
    ]),
    liveness: [masterServes],
  }
}
