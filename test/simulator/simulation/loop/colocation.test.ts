import { describe, expect, it } from 'vitest'
import { verify } from '../../../../src/search/verify/verify.ts'
import {
  at,
  clockDrift,
  clockJump,
  diskFault,
  type Fault,
  isolate,
} from '../../../../src/simulator/faults/fault.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'
import { percent } from '../../../../src/simulator/kernel/probability.ts'
import { ms, seconds, us } from '../../../../src/simulator/kernel/time.ts'
import { constant } from '../../../../src/simulator/network/latency.ts'
import { type Location, worldWide } from '../../../../src/simulator/network/topology.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import type { MachineOptions } from '../../../../src/simulator/node/machine.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import type { ScenarioParts } from '../../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'

interface Witness {
  heard: Record<string, number>
  clock: number
  places: readonly Location[]
  written: boolean
}

/**
 * Greets all other nodes every 100 ms, and records each greeting's sender, location and local time.
 */
const witness = defineNode<Witness, { type: 'hello' }, Record<never, never>, 'greet'>('witness', {
  initial: () => ({ heard: {}, clock: 0, places: [], written: true }),
  boot: (_state, ctx) => ctx.after(ms(100), 'greet'),
  on: {
    hello(state, _message, ctx) {
      state.heard[ctx.from] = ctx.now
    },
  },
  timeout: {
    greet(state, ctx) {
      state.clock = ctx.now
      state.places = ctx.nodes.map((node) => ctx.locate(node))
      state.written = ctx.disk.append('log', new Uint8Array(1))
      ctx.broadcast({ type: 'hello' })
      ctx.after(ms(100), 'greet')
    },
  },
})

const nodes = cluster(4, witness())
type Parts = Partial<ScenarioParts<typeof nodes>>

function getFinalStates(parts: Parts, faults: readonly Fault[] = []): Record<string, Witness> {
  const world = scenario({
    title: 'Machines',
    nodes,
    machines: { m1: { nodes: ['n1', 'n2'] } },
    network: { latency: constant(ms(10)) },
    faults: faults.map((fault) => at(0, fault as Fault<keyof typeof nodes>)),
    until: ms(150),
    ...parts,
  })
  const simulation = new Simulation(world, { seed: 1 })
  simulation.run()
  return simulation.states as Record<string, Witness>
}

describe('nodes of one machine', () => {
  it('reach each other in microseconds, despite network faults', () => {
    const { n1 } = getFinalStates({ network: { latency: constant(ms(10)), loss: percent(100) } }, [
      isolate('n1'),
    ])
    expect(n1!.heard).toEqual({ n2: ms(100) + us(5) })
  })

  it('share a clock, including its jumps and drift', () => {
    const clocks = (parts: Parts, fault?: Fault) => {
      const { n1, n2 } = getFinalStates(parts, fault ? [fault] : [])
      expect(n2!.clock).toBe(n1!.clock)
      return n1!.clock
    }
    expect(clocks({ clocks: { n2: { offset: seconds(5) } } })).toBe(seconds(5.1))
    // The timer that was set for 100 ms by the clock runs out at once.
    expect(clocks({ until: ms(50) }, clockJump('n2', seconds(1)))).toBe(seconds(1))
    expect(clocks({ clocks: { n1: { drift: 500_000 } } }, clockDrift('n2', 200_000))).toBe(ms(100))
  })

  it('share disk faults', () => {
    const { n1, n2, n3 } = getFinalStates({}, [diskFault('n2', 'full')])
    expect([n1!.written, n2!.written, n3!.written]).toEqual([false, false, true])
  })
})

describe('node locations', () => {
  it('come from the scenario, or default to no rack or site', () => {
    const { n4 } = getFinalStates({
      machines: {
        m1: { nodes: ['n1', 'n2'], rack: 'r1', site: 'east' },
        m2: { nodes: ['n3'], rack: 'r2' },
      },
    })
    const shared = { machine: 'm1', rack: 'r1', site: 'east' }
    expect(n4!.places).toEqual([
      shared,
      shared,
      { machine: 'm2', rack: 'r2', site: null },
      { machine: 'n4', rack: null, site: null },
    ])
  })

  it('determine latencies, with sites as regions', () => {
    const topology = {
      regions: ['east', 'west'],
      placement: { n2: 'west' },
      rack: constant(us(50)),
      within: constant(ms(1)),
      between: { 'east~west': constant(ms(40)) },
    }
    const machines = {
      a: { nodes: ['n1'], rack: 'r1', site: 'west' },
      b: { nodes: ['n3'], rack: 'r1', site: 'west' },
      c: { nodes: ['n4'], site: 'east' },
    } as const
    const { n1 } = getFinalStates({ machines, network: { topology } })
    expect(n1!.places.map(({ site }) => site)).toEqual(['west', 'west', 'west', 'east'])
    expect(n1!.heard).toEqual({ n2: ms(101), n3: ms(100) + us(50), n4: ms(140) })
  })

  it("default to the topology's regions", () => {
    const { n1 } = getFinalStates({
      machines: {},
      network: { topology: worldWide({ n2: 'sydney' }) },
    })
    expect(n1!.places.map(({ site }) => site)).toEqual([
      'virginia',
      'sydney',
      'ireland',
      'singapore',
    ])
  })

  it('can be queried only for nodes', () => {
    const lost = defineNode<object, never>('lost', {
      initial: () => ({}),
      boot(_state, ctx) {
        ctx.locate('m1')
      },
      on: {},
    })
    const run = simulate(scenario({ title: 'Lost', nodes: { n1: lost() }, until: 1 }), { seed: 1 })
    expect(run.violations[0]?.message).toContain(
      'Expected ctx.locate(node) at n1 to name a node (n1), got "m1"',
    )
  })
})

describe('machine settings', () => {
  it.each<[string, Parts, string]>([
    [
      'site',
      { network: { topology: worldWide() }, machines: { m1: { nodes: ['n1'], site: 'east' } } },
      'to be at a site of network.topology (virginia',
    ],
    [
      'placement',
      { network: { topology: worldWide({ n1: 'sydney', n2: 'oregon' }) } },
      "'m1' to be at one site, got sydney and oregon",
    ],
    ['clocks', { clocks: { n1: {}, n2: {} } }, 'to name one of n1, n2, as they share the clock'],
    ['links', { network: { links: { 'n2>n1': {} } } }, "got 'n2>n1' within 'm1'"],
  ])('must be consistent: %s', (_what, parts, message) => {
    expect(() => getFinalStates(parts)).toThrow(UsageError)
    expect(() => getFinalStates(parts)).toThrow(message)
  })

  it('are rejected by the model checker only if nodes share a machine', () => {
    const asking = defineNode<{ rack: string | null }, never>('asking', {
      initial: () => ({ rack: null }),
      boot(state, ctx) {
        state.rack = ctx.locate('n2').rack
      },
      on: {},
    })
    const world = (machines: Readonly<Record<string, MachineOptions<'n1' | 'n2'>>>) =>
      scenario({ title: 'Searched', nodes: cluster(2, asking()), machines, until: 1, verify: {} })
    expect(verify(world({ m1: { nodes: ['n2'], rack: 'r1' } })).verdict).toBe('verified')
    expect(() => verify(world({ m1: { nodes: ['n1', 'n2'] } }))).toThrow("n1 and n2 share 'm1'")
  })
})
