import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { type BackendOptions, backend } from './backend.ts'
import { balancer } from './balancer.ts'
import type { BalancerClientOptions } from './client.ts'
import {
  backendsFollowTheirOptions,
  balancersRecover,
  healthFollowsChecks,
  requestsAreAccountedFor,
} from './invariants.ts'
import type { BalancerOptions } from './options.ts'
import {
  breakerLetsOneTry,
  ejectionsAreCapped,
  loadsAreBounded,
  onlyFullServersArePassedOver,
  onlyUsableServersAreChosen,
  retriesStayWithinBudget,
  sharesFollowWeights,
} from './properties.ts'
import { balancersFollowTheirOptions } from './transitions.ts'

/** Options of `loadBalancingCluster`. */
export interface LoadBalancingClusterOptions extends ServerNaming {
  /**
   * The number of backends.
   * @defaultValue 3
   */
  readonly servers?: number
  /** The options of the balancer. */
  readonly balancer?: Omit<BalancerOptions, 'servers'>
  /** The options of each backend. */
  readonly backend?: BackendOptions
}

const checkOptions = is.options<LoadBalancingClusterOptions>({
  servers: is.nodeCount(),
  prefix: is.string(),
  balancer: is.record(is.anything),
  backend: is.record(is.anything),
})

/**
 * Creates the balancer `lb` in front of the backends `n1`, `n2`, …. The properties also cover the
 * scenario's other balancers and backends.
 * @throws UsageError if an option is invalid.
 */
export function loadBalancingCluster(
  options: LoadBalancingClusterOptions = {},
): SystemCluster<BalancerClientOptions> {
  const { servers = 3, prefix } = checkOptions(options, 'loadBalancingCluster()')
  const backends = cluster(servers, backend(options.backend ?? {}), prefix)
  const nodes = {
    lb: balancer({ ...options.balancer, servers: Object.keys(backends) }),
    ...backends,
  }
  return {
    nodes,
    servers: Object.keys(nodes),
    client: { to: ['lb'] },
    safety: shippedList('load-balancing safety', [
      loadsAreBounded,
      onlyFullServersArePassedOver,
      onlyUsableServersAreChosen,
      sharesFollowWeights,
      ejectionsAreCapped,
      retriesStayWithinBudget,
      // A half-open circuit breaker admits one trial request at a time.
      breakerLetsOneTry,
      requestsAreAccountedFor,
      healthFollowsChecks,
      balancersFollowTheirOptions,
      backendsFollowTheirOptions,
    ]),
    liveness: [balancersRecover],
  }
}
