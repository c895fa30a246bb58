import type { Latency } from './latency.ts'
import { getNodeRegion, type Location, latencyBetween, type Topology } from './topology.ts'

/**
 * The latency between two nodes. All pairs with the same rack or region relation share a `name`.
 */
export interface Distance {
  readonly name: string
  readonly latency: Latency
}

/**
 * Derives the latency between nodes from their locations and the topology. Nodes are given by
 * index.
 */
export class Distances {
  /** Whether some machine has several nodes. */
  readonly hasColocatedNodes: boolean
  private readonly nodes: readonly string[]
  private readonly topology: Topology | null
  /** `null` if the scenario declares no machines. */
  private readonly locations: readonly Location[] | null

  constructor(
    nodes: readonly string[],
    topology: Topology | null,
    locations: readonly Location[] | null,
  ) {
    this.nodes = nodes
    this.topology = topology
    this.locations = locations
    this.hasColocatedNodes =
      locations !== null && new Set(locations.map(({ machine }) => machine)).size < nodes.length
  }

  /** Whether both nodes run on one machine, so that their messages bypass the network. */
  areColocated(from: number, to: number): boolean {
    const { locations } = this
    return locations !== null && locations[from]!.machine === locations[to]!.machine
  }

  /** `null` when the network has no topology. */
  getDistance(from: number, to: number): Distance | null {
    const { topology, locations } = this
    if (topology === null) return null
    const rack = locations?.[from]?.rack ?? null
    if (topology.rack && rack !== null && rack === locations![to]!.rack)
      return { name: 'rack', latency: topology.rack }
    const fromRegion = this.getRegion(topology, from)
    const toRegion = this.getRegion(topology, to)
    return {
      name: `${fromRegion}>${toRegion}`,
      latency: latencyBetween(topology, fromRegion, toRegion),
    }
  }

  private getRegion(topology: Topology, node: number): string {
    return this.locations?.[node]?.site ?? getNodeRegion(topology, this.nodes[node]!, node)
  }
}
