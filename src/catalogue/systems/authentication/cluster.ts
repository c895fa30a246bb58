import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import { filterByKind } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { type CorrespondentOptions, correspondent } from './correspondent.ts'
import type { EndpointOptions } from './endpoint.ts'
import {
  authenticity,
  honestMessagesGetThrough,
  noReplay,
  sendersAdvance,
  verdictsFollowTheWindow,
} from './properties.ts'

/** Options of `authenticationCluster`: those of each correspondent, and their number. */
export interface AuthenticationClusterOptions extends CorrespondentOptions, ServerNaming {
  /**
   * The number of correspondents, at least 2.
   * @defaultValue 3
   */
  readonly servers?: number
}

/** Once faults have ended, every node accepts a new message from each of the others. */
const channelsRecover = createRecoveryProperty(
  'every channel recovers',
  (nodes) => {
    const correspondents = filterByKind(nodes, correspondent).filter(isHealthy)
    const sentBeforeHealing = correspondents.map(({ state }) => ({ ...state.endpoint.sent }))
    return () => {
      for (const [index, { id: from }] of correspondents.entries())
        for (const { id: to, state } of correspondents) {
          const highest = state.endpoint.inbound[from]?.highest ?? 0
          if (to !== from && highest <= (sentBeforeHealing[index]![to] ?? 0))
            return `${to} has accepted no new message from ${from}`
        }
      return true
    }
  },
  [correspondent],
)

/**
 * Creates the correspondents (nodes that exchange authenticated messages) `n1`, `n2`, …. `client`
 * holds the options for `newEndpoint`.
 * @throws UsageError if an option is invalid.
 */
export function authenticationCluster(
  options: AuthenticationClusterOptions,
): SystemCluster<EndpointOptions> {
  const { servers, prefix, ...nodeOptions } = { ...options }
  const count = is.nodeCount({ default: 3, min: 2 })(servers, 'authenticationCluster().servers')
  const nodes = cluster(count, correspondent(nodeOptions), prefix)
  const { secrets, windowSize } = nodeOptions
  return {
    nodes,
    servers: Object.keys(nodes),
    client: { secrets, ...(windowSize !== undefined && { windowSize }) },
    safety: shippedList('authentication safety', [
      authenticity,
      noReplay,
      honestMessagesGetThrough,
      sendersAdvance,
      verdictsFollowTheWindow,
    ]),
    liveness: [channelsRecover],
  }
}
