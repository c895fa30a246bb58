import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { cassandra } from './cassandra.ts'
import { responsesHaveQuorums } from './invariants/coordinators.ts'
import { transactionsFollowPaxos } from './invariants/paxos.ts'
import { replicasKeepTheirRows, replicasStoreWhatTheyAcknowledge } from './invariants/replicas.ts'
import { ringChangesAreOrdered } from './invariants/ring-changes.ts'
import {
  acceptorsKeepPromises,
  hintsAreDelivered,
  ringChangesEnd,
  ringsAgree,
} from './invariants/states.ts'
import { type CassandraOptions, cassandraShape } from './options.ts'
import { newerWritesStay } from './properties.ts'
import type { CassandraNode } from './state.ts'

interface ClusterOptions<Count extends number = number, Prefix extends string = string>
  extends Omit<CassandraOptions, 'bootstrap'>,
    ServerNaming<Prefix> {
  /**
   * Number of founding members, named `n1`, `n2`, ….
   * @defaultValue 3
   */
  readonly servers?: Count
}

const { bootstrap: _bootstrap, ...serverShape } = cassandraShape
const checkOptions = is.options<ClusterOptions>({
  ...serverShape,
  servers: is.nodeCount(),
  prefix: is.string(),
})

/**
 * Creates the founding members of a Cassandra cluster. What clients may observe depends on their
 * consistency levels, so the `safety` properties cover only the servers. `client` holds the options
 * for `cassandraClient`.
 * @throws UsageError if an option is invalid.
 */
export function cassandraCluster<const Count extends number = 3, const Prefix extends string = 'n'>(
  options: ClusterOptions<Count, Prefix> = {},
): Omit<SystemCluster<{ readonly servers: readonly NodeId[] }>, 'nodes'> & {
  readonly nodes: ReturnType<typeof cluster<CassandraNode, Count, Prefix>>
} {
  const { servers: count = 3, prefix, ...server } = checkOptions(options, 'cassandraCluster()')
  const nodes = cluster(count as Count, cassandra(server), prefix as Prefix)
  const servers = Object.keys(nodes)
  return {
    nodes,
    servers,
    client: { servers },
    safety: shippedList('cassandra safety', [
      newerWritesStay,
      ringsAgree,
      acceptorsKeepPromises,
      replicasKeepTheirRows,
      replicasStoreWhatTheyAcknowledge,
      responsesHaveQuorums,
      transactionsFollowPaxos,
      ringChangesAreOrdered,
    ]),
    liveness: shippedList('cassandra liveness', [ringChangesEnd, hintsAreDelivered]),
  }
}
