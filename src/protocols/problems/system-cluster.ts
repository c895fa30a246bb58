import type { NodeId } from '../../simulator/node/context.ts'
import type { NodeSpec, UnlistedIds } from '../../simulator/node/definition.ts'
import type { Property } from '../../simulator/properties/property.ts'

/** An option of the cluster functions whose servers are `n1`, `n2`, … by default. */
export interface ServerNaming<Prefix extends string = string> {
  /**
   * The start of the servers' ids, which keeps them apart from those of another system.
   * @defaultValue `'n'`
   */
  readonly prefix?: Prefix
}

/** What the cluster function of every system returns, such as `hdfsCluster` or `kafkaCluster`. */
export interface SystemCluster<Client> {
  /** The system's nodes, to be spread into a scenario's `nodes`. */
  readonly nodes: Readonly<Record<NodeId, NodeSpec>> & UnlistedIds
  /** The ids of `nodes`, for example as the targets of faults. */
  readonly servers: readonly NodeId[]
  /**
   * The options with which a client, standalone or embedded in another node, reaches this cluster.
   */
  readonly client: Client
  /** The invariants that hold under every fault that the system tolerates. */
  readonly safety: readonly Property[]
  /** The properties that hold once faults have ended and the system has had time to recover. */
  readonly liveness: readonly Property[]
}
