import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { ZookeeperClientOptions } from './client.ts'
import { serverInvariants } from './invariants.ts'
import type { ZookeeperOptions } from './options.ts'
import {
  fifoClientOrder,
  notificationBeforeChange,
  oneLiveSessionPerLock,
  treesAgree,
} from './properties.ts'
import { quorumInvariants, zabInvariants } from './zab/invariants.ts'
import { zabShape } from './zab/options.ts'
import { everyServerIsSynchronized } from './zab/properties.ts'
import { zookeeper } from './zookeeper.ts'

/** Options of `zookeeperCluster`: those of each server, and their number. */
export interface ZookeeperClusterOptions extends ZookeeperOptions, ServerNaming {
  /** The number of servers. @defaultValue 3 */
  readonly servers?: number
}

const checkOptions = is.options<ZookeeperClusterOptions>({
  ...zabShape,
  servers: is.nodeCount(),
  prefix: is.string(),
})

/**
 * Creates a ZooKeeper ensemble with the servers `n1`, `n2`, …, and its properties.
 * @throws UsageError if an option is invalid.
 */
export function zookeeperCluster(
  options: ZookeeperClusterOptions = {},
): SystemCluster<ZookeeperClientOptions> {
  const { servers: count = 3, prefix, ...server } = checkOptions(options, 'zookeeperCluster()')
  const nodes = cluster(count, zookeeper(server), prefix)
  const servers = Object.keys(nodes)
  return {
    nodes,
    servers,
    client: { servers },
    safety: shippedList('zookeeper safety', [
      ...zabInvariants,
      ...quorumInvariants,
      fifoClientOrder,
      treesAgree,
      ...serverInvariants,
      { ...notificationBeforeChange, optionalKinds: notificationBeforeChange.kinds },
      { ...oneLiveSessionPerLock, optionalKinds: oneLiveSessionPerLock.kinds },
    ]),
    liveness: [everyServerIsSynchronized()],
  }
}
