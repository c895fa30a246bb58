import type { NetworkOptions } from '../../network/network.ts'
import type { NodeId } from '../../node/context.ts'
import { type MachineOptions, validateMachines } from '../../node/machine.ts'
import { invalid } from '../../options/messages.ts'

/** The settings of a scenario that depend on node placement. */
export interface PlacementSettings {
  readonly machines?: Readonly<Record<string, MachineOptions>>
  readonly network?: NetworkOptions
  readonly clocks?: Readonly<Record<NodeId, unknown>>
}

/**
 * @throws UsageError if the machines are invalid, or conflict with the topology, links or clocks.
 */
export function validatePlacement(
  { machines = {}, network = {}, clocks = {} }: PlacementSettings,
  nodes: readonly NodeId[],
  formatPath: (where: string) => string,
): void {
  validateMachines(machines, nodes, formatPath('machines'))
  const { topology, links = {} } = network
  const machineEntries = Object.entries(machines)
  const siteOfRack = new Map<string, string>()
  for (const [name, { nodes: machineNodes, rack, site }] of machineEntries) {
    if (topology && site !== undefined && !topology.regions.includes(site))
      throw invalid(
        `Expected ${formatPath(`machines.${name}`)} to be at a site of network.topology (${topology.regions.join(', ')}), got '${site}'.`,
      )
    const sites = new Set(machineNodes.flatMap((node) => topology?.placement[node] ?? []))
    if (site !== undefined) sites.add(site)
    if (sites.size > 1)
      throw invalid(
        `Expected the machine '${name}' to be at one site, got ${[...sites].join(' and ')}; set its site, and leave its nodes out of the placement of network.topology.`,
      )
    const [machineSite] = sites
    if (rack !== undefined && machineSite !== undefined) {
      if ((siteOfRack.get(rack) ?? machineSite) !== machineSite)
        throw invalid(
          `Expected the placement of network.topology to have the rack '${rack}' at one site, got ${siteOfRack.get(rack)} and, for '${name}', ${machineSite}; give each site racks of its own, such as '${machineSite}-${rack}'.`,
        )
      siteOfRack.set(rack, machineSite)
    }
    const withClocks = machineNodes.filter((node) => clocks[node] !== undefined)
    if (withClocks.length > 1)
      throw invalid(
        `Expected ${formatPath('clocks')} to name one of ${withClocks.join(', ')}, as they share the clock of the machine '${name}'.`,
      )
  }
  for (const link of Object.keys(links)) {
    // A link is named `from>to`.
    const ends = link.split('>')
    const shared = machineEntries.find(([, { nodes: machineNodes }]) =>
      ends.every((node) => machineNodes.includes(node)),
    )
    if (shared)
      throw invalid(
        `Expected network.links to name links between machines, got '${link}' within '${shared[0]}', where messages don't cross the network.`,
      )
  }
}
