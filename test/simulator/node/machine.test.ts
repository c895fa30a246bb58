import { describe, expect, it } from 'vitest'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { threeZones } from '../../../src/simulator/network/topology.ts'
import {
  assignMachines,
  type MachineOptions,
  racks,
  resolveLocations,
  validateMachines,
} from '../../../src/simulator/node/machine.ts'
import { validatePlacement } from '../../../src/simulator/simulation/scenario/validate-machines.ts'

const nodes = ['n1', 'n2', 'n3', 'n4']

describe('machines', () => {
  const machines = assignMachines(nodes, { m1: { nodes: ['n3', 'n1'], rack: 'r1', cores: 4 } })

  it('are shared by the nodes that they name', () => {
    expect(machines[0]).toBe(machines[2])
    expect(machines[0]).toEqual({ name: 'm1', nodes: [2, 0], options: { rack: 'r1', cores: 4 } })
  })

  it('default to one per node', () => {
    expect(machines[3]).toEqual({ name: 'n4', nodes: [3], options: {} })
  })

  it('have fewer nodes where a plan leaves some out', () => {
    expect(assignMachines(['n2', 'n3'], { m1: { nodes: ['n3', 'n1'] } })).toEqual([
      { name: 'n2', nodes: [0], options: {} },
      { name: 'm1', nodes: [1], options: {} },
    ])
  })

  it('are validated', () => {
    const refused = (machines: Record<string, unknown>, message: string) => {
      const validate = () =>
        validateMachines(
          machines as Record<string, MachineOptions>,
          nodes,
          'machines of the scenario',
        )
      expect(validate).toThrow(UsageError)
      expect(validate).toThrow(message)
    }
    refused({ m1: {} }, 'machines.m1.nodes of the scenario to be a list of 1 or more, got nothing.')
    refused(
      { m1: { nodes: ['n1'], rak: 'r1' } },
      "Unknown option 'rak' in machines.m1 of the scenario. Did you mean 'rack'?",
    )
    refused(
      { m1: { nodes: ['n9'] } },
      "machines.m1.nodes[0] of the scenario to be the name of a node (n1, n2, n3, n4), got 'n9'.",
    )
    refused({ m1: { nodes: ['n1'] }, m2: { nodes: ['n1'] } }, "Expected 'n1' to run on one machine")
    refused(
      { m1: { nodes: ['n1'], cores: 0 } },
      'machines.m1.cores of the scenario to be a whole number, 1 or more, got 0.',
    )
    refused(
      { m1: { nodes: ['n1'], rack: 'a b' } },
      "machines.m1.rack of the scenario to be a name such as 'r1', without spaces and without any of > ~ | { }, and no plain number, got 'a b'.",
    )
    refused(
      { 7: { nodes: ['n1'] } },
      "each key of machines of the scenario to be a name such as 'r1', without spaces and without any of > ~ | { }, and no plain number, got '7'.",
    )
    refused(
      { n2: { nodes: ['n1'] } },
      "named as a node that runs elsewhere, got 'n2'; write 'machine-n2'",
    )
    refused(
      {
        m1: { nodes: ['n1'], rack: 'r1', site: 'east' },
        m2: { nodes: ['n2'], rack: 'r1', site: 'west' },
      },
      "the rack 'r1' to be at one site, got east and, for machines.m2 of the scenario, west; give each site racks of its own, such as 'west-r1'.",
    )
  })
})

describe('a rack without a site', () => {
  const machines = racks({ r1: ['n1', 'n2', 'n3'], r2: ['n4'] })
  const sites = (placement = {}) =>
    resolveLocations(nodes, machines, threeZones(placement)).map(({ site }) => site)

  it('is assigned to one region, that of any explicitly placed node', () => {
    expect(sites()).toEqual(['zone-a', 'zone-a', 'zone-a', 'zone-b'])
    expect(sites({ n2: 'zone-c' })).toEqual(['zone-c', 'zone-c', 'zone-c', 'zone-b'])
  })

  it('cannot be placed at two sites', () => {
    const network = { topology: threeZones({ n1: 'zone-a', n3: 'zone-b' }) }
    expect(() => validatePlacement({ machines, network }, nodes, String)).toThrow(
      "the rack 'r1' at one site, got zone-a and, for 'n3', zone-b",
    )
  })
})
