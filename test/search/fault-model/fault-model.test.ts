import { chaos, clog, cluster, partition, pause, seconds, slow } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { crashes } from '../../../src/simulator/faults/generators/crashes.ts'
import type { Random } from '../../../src/simulator/kernel/random.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { constant, uniform } from '../../../src/simulator/network/latency.ts'
import { defineNode, defineProgram } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { countedBoots, fewBoots } from '../../failures/shrink/counted-boots.ts'

type Empty = Record<never, never>

/** Node `a` sends 1 and 2 to every other node. */
const peer = defineNode<{ got: number[] }, { type: 'number'; value: number }>('peer', {
  initial: () => ({ got: [] }),
  boot(_state, ctx) {
    if (ctx.self === 'a') for (const value of [1, 2]) ctx.broadcast({ type: 'number', value })
  },
  on: {
    number(state, { value }) {
      state.got.push(value)
    },
  },
})
const silent = always('nothing arrives', peer, (peers) => peers.every(({ got }) => !got.length))
const pair = { title: 'A pair', nodes: { a: peer(), b: peer() }, until: ms(500) }

describe('a shrunk plan', () => {
  it("keeps a crash within its generator's range", () => {
    const faults = [crashes({ every: ms(60), downFor: [ms(2), ms(5)] })]
    const world = { ...countedBoots, faults }
    const { plan } = shrink(world, planOf(world, 1), fewBoots.name)
    expect(plan.faults).toMatchObject([{ fault: { type: 'crash', lasts: ms(2) } }])
  })

  it('keeps the time and duration of a fault that the scenario lists', () => {
    const faults = [at(123_456, crash('n', { lasts: 7_890 }))]
    const world = { ...countedBoots, faults }
    expect(shrink(world, planOf(world, 1), fewBoots.name).plan.faults).toEqual(faults)
  })

  it('keeps a node that a necessary conditional fault names', () => {
    const faults = [{ when: () => true, fault: crash('n', { lasts: ms(1) }) }]
    const world = scenario({
      ...pair,
      nodes: { ...pair.nodes, n: countedBoots.nodes.n! },
      faults,
      holds: [fewBoots],
    })
    const { plan } = shrink(world, planOf(world, 1), fewBoots.name)
    expect(plan).toMatchObject({ omittedNodes: ['a', 'b'], conditions: [0] })
    expect(() => simulate(world, { plan: { ...plan, omittedNodes: ['b', 'n'] } })).toThrow(
      "Expected a fault to name a node of this run (a), got 'n'.",
    )
  })

  it('does not move a crash to where too many nodes would be down', () => {
    const faults = [crashes({ every: ms(60), downFor: [ms(1), ms(50)], atMost: 1 })]
    const faultModel = new FaultModel(scenario({ ...pair, faults }))
    const [first, second] = ['a', 'b'].map((node) => crash(node, { lasts: ms(20) }))
    const schedule = [at(0, first!), at(ms(47), second!)]
    expect(faultModel.allowsFaultChange(schedule, 1, at(ms(30), second!))).toBe(true)
    expect(faultModel.allowsFaultChange(schedule, 1, at(ms(10), second!))).toBe(false)
  })

  it.each([
    ['within a machine', { machines: { m: { nodes: ['a', 'b'] } } }, 5],
    ['with its own latency', { network: { links: { 'a>b': { latency: constant(77) } } } }, 77],
    ['with a narrow range', { network: { latency: uniform(1_200, 1_400) } }, 1_200],
  ] as const)('keeps the latency of a link %s', (_name, options, latency) => {
    const world = scenario({ ...pair, ...options, holds: [silent] })
    const { plan, run } = shrink(world, planOf(world, 1), silent.name)
    expect(plan.network?.pins).toEqual([])
    expect(run.violations[0]!.at).toBe(latency)
  })

  it('does not round a delay to less than the network allows', () => {
    const faultModel = new FaultModel(scenario({ ...pair, network: { latency: uniform(20, 90) } }))
    const pin = { from: 'a', to: 'b', nth: 1, arrivals: [33] }
    const allows = (delay: number) => faultModel.allowsPinChange(pin, { ...pin, arrivals: [delay] })
    expect([0, 20, 90, 100].map(allows)).toEqual([false, true, true, false])
  })

  it.each([
    ['a range', (random: Random) => random.int(ms(20), ms(90)), ms(20)],
    ['a range from zero', (random: Random) => random.int(0, ms(90)), 0],
    ['a constant', () => ms(35), ms(35)],
  ])("keeps an operation's pause within its workload: %s", (_name, draw, after) => {
    const client = defineProgram<{ isDone: boolean }, { type: 'none' }>('client', {
      initial: () => ({ isDone: false }),
      operations: (_options, random) => [{ after: draw(random) }],
      *run(state, ctx) {
        for (const operation of ctx.operations) {
          yield* ctx.sleep((operation as { after: number }).after)
          state.isDone = true
        }
      },
    })
    const idle = always('idle', client, ([node]) => !node?.isDone)
    const world = scenario({ title: 'A', nodes: { c: client() }, until: ms(200), holds: [idle] })
    expect(shrink(world, planOf(world, 1), idle.name).plan.operations).toEqual({ c: [{ after }] })
  })

  it('cannot reorder a FIFO link', () => {
    const inOrder = always('in order', peer, (peers) => peers.every(({ got }) => got[0] !== 2))
    const world = scenario({ ...pair, network: { order: 'fifo' }, holds: [inOrder] })
    const pins = [{ from: 'a', to: 'b', nth: 1, arrivals: [ms(4)] }]
    const network = new FaultModel(world).links.createNetwork(ms(1), pins)
    const run = (keepsLinks: boolean) =>
      simulate(world, { plan: { ...planOf(world, 1), network: { ...network, keepsLinks } } })
    expect([run(network.keepsLinks!).verdict, run(false).verdict]).toEqual(['passed', 'violated'])
  })

  it('keeps a pinned timer within the range that its node asked for', () => {
    const sleeper = defineNode<{ isAwake: boolean }, { type: 'none' }, Empty, 'alarm'>('sleeper', {
      initial: () => ({ isAwake: false }),
      boot: (_state, ctx) => ctx.after([ms(100), ms(900_000)], 'alarm'),
      timeout: {
        alarm(state) {
          state.isAwake = true
        },
      },
    })
    const sleeps = always('sleeps', sleeper, ([node]) => !node?.isAwake)
    const world = scenario({ title: 'A', nodes: { n: sleeper() }, until: ms(200), holds: [sleeps] })
    const timers = [{ node: 'n', timer: 'alarm', nth: 1, after: 123_456 }]
    const { plan } = shrink(world, { ...planOf(world, 1), timers }, sleeps.name)
    expect(plan.timers).toMatchObject([{ after: ms(100) }])
  })
})

describe('with generators for overlapping groups, a crash', () => {
  const faults = ['abc', 'cde'].map((group) =>
    crashes({ every: ms(60), downFor: [ms(2), ms(5)], nodes: [...group] }),
  )
  const nodes = Object.fromEntries([...'abcde'].map((id) => [id, peer()]))
  const faultModel = new FaultModel(scenario({ ...pair, nodes, faults }))
  const crashAt = (time: number, node: string) => at(ms(time), crash(node, { lasts: ms(5) }))
  const others = [crashAt(0, 'b'), crashAt(10, 'c'), crashAt(20, 'd')]
  const mayMove = (from: number, to: number) =>
    faultModel.allowsFaultChange([crashAt(from, 'a'), ...others], 0, crashAt(to, 'a'))

  it('moves only to where it strains no budget', () => {
    expect([0, 10, 20].map((time) => mayMove(30, time))).toEqual([false, false, true])
  })

  it('does not trade an overlap that a seed can have for one that it cannot', () => {
    expect([0, 11].map((time) => mayMove(10, time))).toEqual([false, true])
  })
})

describe('with a generator for each group', () => {
  const idle = defineNode('idle', { initial: () => ({}) })

  const faultModel = new FaultModel(
    scenario({
      title: 'Two groups with their own durations',
      nodes: { ...cluster(3, idle(), 'a'), ...cluster(3, idle(), 'b') },
      faults: [
        chaos({ nodes: ['a1', 'a2', 'a3'], lastFor: [ms(5), ms(100)] }),
        chaos({ nodes: ['b1', 'b2', 'b3'], lastFor: [ms(20), ms(100)] }),
      ],
      until: seconds(1),
    }),
  )

  it.each([
    ['crash', (group, options) => crash(`${group}1`, options)],
    ['pause', (group, options) => pause(`${group}1`, options)],
    ['slowdown', (group, options) => slow(`${group}1`, 2, options)],
    ['partition', (group, options) => partition([[`${group}1`], [`${group}2`]], options)],
    ['clog', (group, options) => clog([`${group}1`], [`${group}2`], options)],
  ])('a %s shrinks within the range of the generator for its nodes', (_name, createFault) => {
    const allows = (group, lasts) =>
      faultModel.allowsFaultChange(
        [at(0, createFault(group, { lasts: ms(50) }))],
        0,
        at(0, createFault(group, { lasts })),
      )
    expect(allows('a', ms(5))).toBe(true)
    expect(allows('b', ms(20))).toBe(true)
    expect(allows('b', ms(5))).toBe(false)
  })
})
