import { ms, us } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import { invalid } from '../options/messages.ts'
import { checkLatency, type Latency, logNormal, uniform } from './latency.ts'

/** A node's machine, rack and site. */
export interface Location {
  readonly machine: string
  /** `null` if the scenario declares none. */
  readonly rack: string | null
  /**
   * The machine's site, which is a region of the network topology if there is one; otherwise `null`
   * unless declared.
   */
  readonly site: string | null
}

/** Regions, the latencies between them and the placement of nodes, as plain data. */
export interface Topology {
  /** The region names, which machines use as their `site`. */
  readonly regions: readonly string[]
  /** Region by node id. Other nodes are assigned round-robin in declaration order. */
  readonly placement: Readonly<Record<string, string>>
  /** Latency within a region. */
  readonly within: Latency
  /**
   * Latency within a rack.
   * @defaultValue the latency within a region
   */
  readonly rack?: Latency
  /** The latency for each unordered pair of regions, keyed by `a~b`. */
  readonly between: Readonly<Record<string, Latency>>
}

type Placement = Readonly<Record<string, string>>

/** A single-switch LAN: 100 to 500 µs between any two nodes. */
export function lan(): Topology {
  return { regions: ['lan'], placement: {}, within: uniform(us(100), us(500)), between: {} }
}

/**
 * Three zones of one cloud region, with a median one-way latency of 0.3 ms within a zone and 1.2 ms
 * between zones.
 */
export function threeZones(placement: Placement = {}): Topology {
  const across = logNormal({ median: us(1_200), sigma: 0.25 })
  return {
    regions: ['zone-a', 'zone-b', 'zone-c'],
    placement,
    within: logNormal({ median: us(300), sigma: 0.25 }),
    between: { 'zone-a~zone-b': across, 'zone-a~zone-c': across, 'zone-b~zone-c': across },
  }
}

/**
 * Five regions around the world; one-way latencies are half of typical public-cloud round trips.
 */
export function worldWide(placement: Placement = {}): Topology {
  const createLatency = (medianMs: number) => logNormal({ median: ms(medianMs), sigma: 0.1 })
  return {
    regions: ['virginia', 'oregon', 'ireland', 'singapore', 'sydney'],
    placement,
    within: logNormal({ median: us(500), sigma: 0.25 }),
    between: {
      'virginia~oregon': createLatency(32),
      'virginia~ireland': createLatency(36),
      'virginia~singapore': createLatency(112),
      'virginia~sydney': createLatency(100),
      'oregon~ireland': createLatency(62),
      'oregon~singapore': createLatency(84),
      'oregon~sydney': createLatency(70),
      'ireland~singapore': createLatency(88),
      'ireland~sydney': createLatency(130),
      'singapore~sydney': createLatency(46),
    },
  }
}

/** The region of the node declared at `index`. */
export function getNodeRegion(topology: Topology, node: string, index: number): string {
  return topology.placement[node] ?? topology.regions[index % topology.regions.length]!
}

/** The latency between two regions. */
export function latencyBetween(topology: Topology, a: string, b: string): Latency {
  if (a === b) return topology.within
  return topology.between[`${a}~${b}`] ?? topology.between[`${b}~${a}`] ?? topology.within
}

/** @throws UsageError if a latency is missing, or a node or region is unknown. */
export function validateTopology(topology: Topology, nodes: readonly string[]): void {
  is.options<Topology>(
    {
      regions: is.nameList(),
      placement: (given, where) =>
        is.record(is.oneOf(topology.regions), is.node(nodes))(given, where),
      within: checkLatency,
      rack: checkLatency,
      between: is.record(checkLatency),
    },
    ['regions', 'placement', 'within', 'between'],
  )(topology, 'network.topology')
  for (const [index, a] of topology.regions.entries())
    for (const b of topology.regions.slice(index + 1))
      if ((topology.between[`${a}~${b}`] ?? topology.between[`${b}~${a}`]) === undefined)
        throw invalid(
          `Expected network.topology.between to have a latency for '${a}~${b}', got ${Object.keys(topology.between).join(', ') || 'none'}.`,
        )
}
