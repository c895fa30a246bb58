import { describe, expect, it } from 'vitest'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { ms, us } from '../../../src/simulator/kernel/time.ts'
import { constant, logNormal } from '../../../src/simulator/network/latency.ts'
import {
  getNodeRegion,
  lan,
  latencyBetween,
  threeZones,
  validateTopology,
  worldWide,
} from '../../../src/simulator/network/topology.ts'

describe('a topology', () => {
  it.each([
    ['lan', lan()],
    ['threeZones', threeZones()],
    ['worldWide', worldWide()],
  ])('%s has a latency for every pair of its regions', (_name, topology) => {
    expect(() => validateTopology(topology, ['n1'])).not.toThrow()
    for (const a of topology.regions)
      for (const b of topology.regions) {
        const latency = latencyBetween(topology, a, b)
        expect(latency).toEqual(latencyBetween(topology, b, a))
        expect(latency === topology.within).toBe(a === b)
      }
  })

  it('worldWide takes 32 ms from Virginia to Oregon and 130 ms from Ireland to Sydney, in the median', () => {
    expect(latencyBetween(worldWide(), 'oregon', 'virginia')).toEqual(
      logNormal({ median: ms(32), sigma: 0.1 }),
    )
    expect(latencyBetween(worldWide(), 'ireland', 'sydney')).toEqual(
      logNormal({ median: ms(130), sigma: 0.1 }),
    )
    expect(worldWide().within).toEqual(logNormal({ median: us(500), sigma: 0.25 }))
  })

  it('assigns unplaced nodes to regions round-robin in declaration order', () => {
    const topology = threeZones({ n2: 'zone-a' })
    const regions = ['n1', 'n2', 'n3', 'n4'].map((node, index) =>
      getNodeRegion(topology, node, index),
    )
    expect(regions).toEqual(['zone-a', 'zone-a', 'zone-c', 'zone-a'])
  })

  it('is rejected if it places an unknown node or omits a latency', () => {
    const nodes = ['n1', 'n2']
    const refused = (topology: Parameters<typeof validateTopology>[0], message: string) => {
      expect(() => validateTopology(topology, nodes)).toThrow(UsageError)
      expect(() => validateTopology(topology, nodes)).toThrow(message)
    }
    refused(threeZones({ n9: 'zone-a' }), "got 'n9'")
    refused(threeZones({ n1: 'zone-d' }), "got 'zone-d'")
    refused({ ...threeZones(), between: { 'zone-a~zone-b': constant(1) } }, "'zone-a~zone-c'")
    refused(
      { ...lan(), regions: [] },
      'network.topology.regions to be a list of 1 or more, got [].',
    )
    refused(
      { ...lan(), within: { type: 'constant', latency: -1 } },
      'network.topology.within.latency',
    )
  })
})
