import { getOrCreate, mapToIndexes } from '../data/collections.ts'
import type { Bytes } from '../kernel/bytes.ts'
import { getNodeRegion, type Location, type Topology } from '../network/topology.ts'
import * as is from '../options/checks.ts'
import { invalid, locate } from '../options/messages.ts'
import type { NodeId } from './context.ts'

/** A machine's resources, as plain data. */
export interface MachineHardware {
  /** Number of CPU cores, which limits the concurrent `ctx.work` of its nodes. */
  readonly cores?: number
  /** Network interface bandwidth in bytes per second, in each direction. */
  readonly card?: Bytes
  /** Disk throughput in bytes per second. */
  readonly disk?: Bytes
}

/** The default resources of every machine and rack, as plain data. */
export interface Hardware extends MachineHardware {
  /** A rack's uplink bandwidth in bytes per second, in each direction. */
  readonly uplink?: Bytes
}

const bandwidth = is.positive(
  'a number of bytes a second above 0 (write gigabits(1), megabytes(100), …)',
)

const machineHardwareShape: is.Shape<MachineHardware> = {
  cores: is.integer(),
  card: bandwidth,
  disk: bandwidth,
}

export const checkHardware = is.options<Hardware>({ ...machineHardwareShape, uplink: bandwidth })

/** A machine that nodes run on; plain data. */
export interface MachineOptions<Id extends string = string> extends MachineHardware {
  /** The nodes that run on it, and fail with it. */
  readonly nodes: readonly Id[]
  /** Its rack. All machines of a rack must be at one site. */
  readonly rack?: string
  /** The site, region or data centre. */
  readonly site?: string
}

/**
 * Declares one machine per node, grouped by rack. For several sites, spread the results of several
 * calls into one record.
 * @example
 * machines: racks({ r1: ['n1', 'n2'], r2: ['n3', 'n4'] })
 */
export function racks<const Id extends string>(
  nodes: Readonly<Record<string, readonly Id[]>>,
  site?: string,
): Record<string, MachineOptions<Id>> {
  is.record(is.names([]))(nodes, 'racks(nodes)')
  const siteOption = site === undefined ? {} : { site }
  return Object.fromEntries(
    Object.entries(nodes).flatMap(([rack, rackNodes]) =>
      rackNodes.map((node) => [node, { nodes: [node], rack, ...siteOption }]),
    ),
  )
}

/** A machine of a run. */
export interface Machine {
  readonly name: string
  /** The indexes of the nodes that run on it. */
  readonly nodes: readonly number[]
  readonly options: Omit<MachineOptions, 'nodes'>
}

/**
 * Returns each node's machine, by node index. A node on no declared machine gets its own, with the
 * node's name.
 */
export function assignMachines(
  nodes: readonly NodeId[],
  machines: Readonly<Record<string, MachineOptions>>,
): Machine[] {
  const machineByNode = new Map<NodeId, Machine>()
  const indexes = mapToIndexes(nodes)
  for (const [name, { nodes: declared, ...options }] of Object.entries(machines)) {
    // A run that was minimized after a failure may omit some nodes.
    const present = declared.flatMap((node) => indexes.get(node) ?? [])
    const machine = Object.freeze({
      name,
      nodes: Object.freeze(present),
      options: Object.freeze(options),
    })
    for (const node of declared) machineByNode.set(node, machine)
  }
  return nodes.map(
    (name, index) => machineByNode.get(name) ?? { name, nodes: [index], options: {} },
  )
}

/** Returns each node's location, by node index. */
export function resolveLocations(
  nodes: readonly NodeId[],
  machines: Readonly<Record<string, MachineOptions>>,
  topology: Topology | null,
): Location[] {
  const locationByMachine = new Map<Machine, Location>()
  const regions = assignRackRegions(machines, topology)
  return assignMachines(nodes, machines).map((machine) =>
    getOrCreate(locationByMachine, machine, () => {
      const {
        rack = null,
        site = regions.get(rack) ?? findMachineRegion(machine, nodes, topology),
      } = machine.options
      return Object.freeze({ machine: machine.name, rack, site })
    }),
  )
}

/**
 * A rack is in the region where the topology places any of its nodes. Other racks are assigned
 * round-robin.
 */
function assignRackRegions(
  machines: Readonly<Record<string, MachineOptions>>,
  topology: Topology | null,
): Map<string | null, string> {
  const regions = new Map<string | null, string>()
  if (topology === null) return regions
  for (const { rack, nodes } of Object.values(machines)) {
    if (rack === undefined) continue
    const [placed] = nodes.flatMap((node) => topology.placement[node] ?? [])
    regions.set(
      rack,
      placed ?? regions.get(rack) ?? topology.regions[regions.size % topology.regions.length]!,
    )
  }
  return regions
}

/** Returns the region of the machine's explicitly placed node, or else of its first node. */
function findMachineRegion(
  { nodes: indexes }: Machine,
  nodes: readonly NodeId[],
  topology: Topology | null,
): string | null {
  if (topology === null) return null
  const placed = indexes.find((index) => topology.placement[nodes[index]!] !== undefined)
  const index = placed ?? indexes[0]!
  return getNodeRegion(topology, nodes[index]!, index)
}

/** @throws UsageError naming `where`, if the machines are invalid or inconsistent. */
export function validateMachines(
  machines: Readonly<Record<string, MachineOptions>>,
  nodes: readonly NodeId[],
  where: string,
): void {
  const checkMachine = is.options<MachineOptions>(
    {
      nodes: is.list(is.node(nodes), { min: 1 }),
      rack: checkName,
      site: checkName,
      ...machineHardwareShape,
    },
    ['nodes'],
  )
  is.record(checkMachine, checkName)(machines, where)
  const machineByNode = new Map<NodeId, string>()
  const siteByRack = new Map<string, string | undefined>()
  for (const [name, machine] of Object.entries(machines)) {
    const path = locate(where, name)
    for (const node of machine.nodes) {
      const other = machineByNode.get(node)
      if (other !== undefined)
        throw invalid(
          `Expected '${node}' to run on one machine, got it on ${other} and on ${name}.`,
        )
      machineByNode.set(node, name)
    }
    const { rack, site } = machine
    if (rack === undefined) continue
    if (siteByRack.has(rack) && siteByRack.get(rack) !== site)
      throw invalid(
        `Expected the rack '${rack}' to be at one site, got ${siteByRack.get(rack) ?? 'none'} and, for ${path}, ${site ?? 'none'}; give each site racks of its own, such as '${site ?? 'east'}-${rack}'.`,
      )
    siteByRack.set(rack, site)
  }
  for (const name of Object.keys(machines))
    if (nodes.includes(name) && machineByNode.get(name) !== name)
      throw invalid(
        `Expected no machine to be named as a node that runs elsewhere, got '${name}'; write 'machine-${name}'.`,
      )
}

const checkName = is.satisfying<string>(
  "a name such as 'r1', without spaces and without any of > ~ | { }, and no plain number",
  (name) => typeof name === 'string' && /^[^>~\s|{}]*[^\d>~\s|{}][^>~\s|{}]*$/.test(name),
)
