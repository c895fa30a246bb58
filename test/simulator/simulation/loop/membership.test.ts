import { describe, expect, it } from 'vitest'
import { explain } from '../../../../src/failures/explain/explain.ts'
import { verify } from '../../../../src/search/verify/verify.ts'
import {
  addNode,
  at,
  crash,
  type Fault,
  removeNode,
  restart,
} from '../../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { constant } from '../../../../src/simulator/network/latency.ts'
import {
  cluster,
  defineNode,
  defineProgram,
  later,
} from '../../../../src/simulator/node/define-node.ts'
import type { NodeSpec } from '../../../../src/simulator/node/definition.ts'
import { part } from '../../../../src/simulator/node/parts/part.ts'
import { always } from '../../../../src/simulator/properties/always.ts'
import { alwaysStep } from '../../../../src/simulator/properties/always-step.ts'
import { eventually } from '../../../../src/simulator/properties/eventually.ts'
import type { Property } from '../../../../src/simulator/properties/property.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import type { ScenarioParts } from '../../../../src/simulator/simulation/scenario/scenario.ts'
import { rewind, simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'
import { formatTranscript } from '../../../../src/simulator/trace/transcript.ts'

type Nodes = Readonly<Record<string, NodeSpec>>
type Timed = readonly [time: number, fault: Fault]

interface Seen {
  starts: number
  kept: number
  nodes: readonly string[]
  peers: readonly string[]
  hails: string[]
}

/** Records its view of the cluster, and greets the other nodes at boot. */
const member = defineNode<Seen, { type: 'hail' }>('member', {
  initial: () => ({ starts: 0, kept: 0, nodes: [], peers: [], hails: [] }),
  persistent: ['kept'],
  boot(state, ctx) {
    Object.assign(state, { starts: state.starts + 1, kept: state.kept + 1 })
    Object.assign(state, { nodes: [...ctx.nodes], peers: [...ctx.peers] })
    ctx.broadcast({ type: 'hail' })
  },
  on: {
    hail(state, _message, ctx) {
      state.hails.push(ctx.from)
    },
  },
})

function run(
  nodes: Nodes,
  faults: readonly Timed[] = [],
  parts: Partial<ScenarioParts<Nodes>> = {},
) {
  const world = scenario({
    title: 'Coming and going',
    nodes,
    network: { latency: constant(ms(1)) },
    faults: faults.map(([time, fault]) => at(time, fault)),
    until: seconds(1),
    ...parts,
  })
  const simulation = new Simulation(world, { seed: 1, record: true })
  const outcome = simulation.run()
  const of = (node: string) => simulation.states[node] as Seen
  const told = () => [...formatTranscript(simulation.journal!)].map((line) => line.trim())
  return { ...outcome, of, told }
}

const three = { a: member(), b: member(), c: later(member()) }

describe('a node declared with later', () => {
  it('is absent until added, then knows all members; they learn of it when they restart', () => {
    const before = run(three, [[ms(10), restart('c')]])
    expect(before.of('c').starts).toBe(0)
    expect(before.of('a').peers).toEqual(['b'])

    const { of, told, stats } = run(three, [
      [ms(10), addNode('c')],
      [ms(20), crash('b', { lasts: ms(5) })],
    ])
    expect(of('c')).toMatchObject({
      starts: 1,
      nodes: ['a', 'b', 'c'],
      peers: ['a', 'b'],
      hails: ['b'],
    })
    expect(of('a')).toMatchObject({ nodes: ['a', 'b'], hails: ['b', 'c', 'b'] })
    expect(of('b').nodes).toEqual(['a', 'b', 'c'])
    expect(told()).toContain('10 ms  c  is added')
    expect(stats.nodes).toEqual({ added: 1, removed: 0 })
    expect(stats.faults).toEqual({ add: 1, crash: 1 })
  })

  it('is not added by healing, nor twice', () => {
    expect(run(three, [], { healAt: ms(100) }).of('c').starts).toBe(0)
    const { stats } = run(three, [
      [ms(10), addNode('c')],
      [ms(20), addNode('c')],
    ])
    expect(stats.faults).toEqual({ add: 1 })
  })

  it('must wrap a node, and cannot apply to all nodes', () => {
    expect(() => later(member as unknown as NodeSpec)).toThrow(
      'the argument of later(…) to be made by a definition, such as raft({ … }), got a function; is a call () missing?',
    )
    expect(() => run({ a: later(member()) })).toThrow(
      'Expected some node of a scenario to be present at the start, got later(…) for all of them (a).',
    )
  })
})

describe('a removed node', () => {
  it('is not brought back by restart or healing', () => {
    const { of, told, stats } = run(
      three,
      [
        [ms(10), crash('b', { lasts: ms(50) })],
        [ms(20), removeNode('b')],
        [ms(30), restart('b')],
        [ms(40), crash('a', { lasts: ms(1) })],
      ],
      { healAt: ms(100) },
    )
    expect(of('b').starts).toBe(0)
    expect(of('a').nodes).toEqual(['a'])
    expect(told()).toContain('20 ms  b  is removed')
    expect(stats.nodes).toEqual({ added: 0, removed: 1 })
  })

  it('rejoins with an empty disk unless it was kept', () => {
    const comings = (fault: Fault) =>
      run(three, [
        [ms(10), fault],
        [ms(20), addNode('b')],
      ]).of('b')
    expect(comings(removeNode('b'))).toMatchObject({ starts: 1, kept: 1 })
    expect(comings(removeNode('b', { keepsDisk: true }))).toMatchObject({ starts: 1, kept: 2 })
  })
})

describe('a node that adds and removes others', () => {
  interface Scaler {
    came: (string | null)[]
  }
  type Step = (ctx: {
    addNode: (node: string | typeof member, delay?: number) => string | null
    removeNode: (node: string) => void
    self: string
  }) => unknown

  /** Takes a step every 10 ms. */
  const scaler = defineNode<Scaler, never, { steps: readonly Step[] }, 'step'>('scaler', {
    initial: () => ({ came: [] }),
    boot: (_state, ctx) => ctx.after(0, 'step', '0'),
    on: {},
    timeout: {
      step(state, ctx, key) {
        const came = ctx.options.steps[Number(key)]!(ctx)
        if (came !== undefined) state.came.push(came as string | null)
        if (ctx.options.steps[Number(key) + 1]) ctx.after(ms(10), 'step', String(Number(key) + 1))
      },
    },
  })
  const scaling = (steps: readonly Step[], parts: Partial<ScenarioParts<Nodes>> = {}) => {
    const outcome = run(
      { boss: scaler({ steps }), ...cluster(2, later(member()), 'w'), idle: later(member()) },
      [],
      parts,
    )
    return { ...outcome, came: (outcome.of('boss') as unknown as Scaler).came }
  }
  const next: Step = (ctx) => ctx.addNode(member)

  it('gets unused node ids until none are left', () => {
    const { came, of } = scaling([next, (ctx) => ctx.removeNode('w1'), next, next, next])
    expect(came).toEqual(['w1', 'w2', 'idle', null])
    expect(of('w2').nodes).toEqual(['boss', 'w2'])
  })

  it('may add a node by id, including one that was removed', () => {
    const again: Step = (ctx) => ctx.addNode('w2')
    const { came, of } = scaling([again, again, (ctx) => ctx.removeNode('w2'), again])
    expect(came).toEqual(['w2', null, 'w2'])
    expect(of('w2').starts).toBe(1)
  })

  it('may delay a join and cancel it', () => {
    const slow: Step = (ctx) => ctx.addNode(member, ms(35))
    const { came, told } = scaling([slow, slow, (ctx) => ctx.removeNode('w2')])
    expect(came).toEqual(['w1', 'w2'])
    expect(told().filter((line) => line.includes('is added'))).toEqual([
      '35 ms  w1  is added by boss',
    ])
  })

  it('may remove itself after the current event', () => {
    const { told, came } = scaling([
      (ctx) => {
        ctx.removeNode(ctx.self)
        return ctx.addNode(member)
      },
      next,
    ])
    expect(came).toEqual(['w1'])
    expect(told().slice(2, 4)).toEqual([
      '0 µs  boss  is removed by boss',
      '0 µs  w1  is added by boss',
    ])
  })

  it('gets errors for invalid arguments', () => {
    const thrown = (step: Step) => scaling([step]).violations.map(({ message }) => message)
    const threw = 'a handler of boss (scaler) threw UsageError: Expected'
    expect(thrown((ctx) => ctx.addNode('w3'))).toEqual([
      `${threw} ctx.addNode(node) at boss to name a node (boss, w1, w2, idle), got "w3".`,
    ])
    expect(thrown((ctx) => ctx.removeNode('w3'))).toEqual([
      `${threw} ctx.removeNode(node) at boss to name a node (boss, w1, w2, idle), got "w3".`,
    ])
    expect(thrown((ctx) => ctx.addNode(scaler as unknown as typeof member))).toEqual([
      `${threw} the scenario to declare nodes of the kind 'scaler' that can join, as boss calls ctx.addNode(scaler); write nodes: { …, ...cluster(9, later(scaler()), 'w') }.`,
    ])
    expect(thrown((ctx) => ctx.addNode(member, -1))).toEqual([
      `${threw} ctx.addNode(node, delay) with a delay in whole µs, 0 or more, or a range [min, max] of those, got -1; write ms(150), or Math.round(…).`,
    ])
  })

  it('behaves the same in a replay', () => {
    const program = defineProgram<Scaler, never>('program', {
      initial: () => ({ came: [] }),
      *run(state, ctx) {
        for (;;) {
          state.came.push(ctx.addNode(member, [0, ms(5)]))
          yield* ctx.sleep(ms(20))
          const [first] = state.came
          ctx.removeNode(first!, { keepsDisk: true })
          yield* ctx.sleep(ms(20))
          state.came.push(ctx.addNode(first!))
        }
      },
    })
    const world = scenario({
      title: 'Again',
      nodes: { boss: program(), ...cluster(30, later(member()), 'w') },
      until: seconds(1),
    })
    const { hash, trace } = simulate(world, { seed: 1, record: true })
    expect(simulate(world, { seed: 1, states: 'immutable' }).hash).toBe(hash)
    const whole = rewind(trace!, seconds(1))
    const half = rewind(trace!, ms(500))
    expect((half.boss as Scaler).came).toEqual((whole.boss as Scaler).came.slice(0, 25))
    expect((half.w1 as Seen).kept).toBe(13)
  })
})

describe('properties under membership changes', () => {
  const judged = (holds: Property, faults: readonly Timed[], nodes: Nodes = three) =>
    run(nodes, faults, { holds: [holds] }).violations.map(({ at: time, node, message }) => ({
      time,
      node,
      message,
    }))

  it('see the current members, and are evaluated on removal', () => {
    const enough = always(
      'two',
      member,
      (all, nodes) => all.length >= 2 || nodes.map(({ id }) => id).join(),
    )
    expect(
      judged(enough, [
        [ms(5), addNode('c')],
        [ms(10), removeNode('a')],
      ]),
    ).toEqual([])
    expect(judged(enough, [[ms(10), removeNode('a')]])).toEqual([
      { time: ms(10), node: 'a', message: 'b' },
    ])
  })

  it('see them also if they only observe changes', { tags: 'slow' }, () => {
    const most = always(
      'most',
      member,
      (all) => all.filter(({ starts }) => starts === 1).length < 65,
    )
    const many = { ...cluster(64, member()), last: later(member()) }
    expect(
      judged(
        most,
        [
          [ms(10), removeNode('n50')],
          [ms(20), addNode('last')],
        ],
        many,
      ),
    ).toEqual([])
    expect(judged(most, [[ms(20), addNode('last')]], many)).toHaveLength(1)
  })

  it('do not wait for absent nodes', () => {
    const all = eventually('all have heard c', member, (states) =>
      states.every(({ hails }) => hails.includes('c')),
    )
    expect(judged(all, [[ms(10), addNode('c')]])).toHaveLength(1)
    const others = eventually('all but c', member, (states) =>
      states.every(({ starts }) => starts > 0),
    )
    expect(judged(others, [])).toEqual([])
  })

  it('do not see the nested protocols of removed nodes', () => {
    const log = part('log', member)
    const holder = defineNode<object, never>('holder', {
      initial: () => ({}),
      on: {},
      parts: [log],
    })
    const nodes = { a: holder(), b: holder(), c: later(holder()) }
    const enough = always('two', member, (all) => all.length === 2 || `${all.length}`)
    expect(judged(enough, [], nodes)).toEqual([])
    expect(judged(enough, [[ms(10), removeNode('a')]], nodes)).toEqual([
      { time: ms(10), node: 'a', message: 'log: 1' },
    ])
    expect(judged(enough, [[ms(10), addNode('c')]], nodes)).toMatchObject([{ message: 'log: 3' }])
  })

  it('do not compare a rejoined node with its earlier state', () => {
    const grows = alwaysStep(
      'kept grows',
      member,
      ({ kept }) => kept,
      (before, after) => before <= after,
    )
    expect(
      judged(grows, [
        [ms(10), removeNode('b')],
        [ms(20), addNode('b')],
      ]),
    ).toEqual([])
  })
})

it('the model checker rejects membership changes', () => {
  const searched = (nodes: Nodes) => () =>
    verify(scenario({ title: 'Searched', nodes, until: seconds(1), verify: { crashes: 1 } }))
  expect(searched(three)).toThrow(
    "Expected the nodes of 'Searched' to be there from the beginning when it is verified, because the model checker cannot add or remove nodes, but c is declared with later(…); keep it for run",
  )
  const leaver = defineNode<object, never>('leaver', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.removeNode(ctx.self),
    on: {},
  })
  expect(searched({ a: leaver() })).toThrow(
    "Expected the code of 'leaver' not to use ctx.removeNode when it is verified, as the model checker cannot add or remove nodes. Add a node option that skips the call.",
  )
})

it('an explanation names the node that added or removed another', { tags: 'slow' }, () => {
  const boss = defineNode<{ has: string | null }, never>('boss', {
    initial: () => ({ has: null }),
    boot(state, ctx) {
      ctx.removeNode('a')
      state.has = ctx.addNode(member)
    },
    on: {},
  })
  const alone = always('alone', member, (all) => all.length < 2)
  const world = scenario({
    title: 'Told',
    nodes: { boss: boss(), a: member(), b: later(member()) },
    faults: [at(ms(5), addNode('a'))],
    until: seconds(1),
    holds: [alone],
  })
  const { story } = explain(world, planOf(world, 1), 'alone')
  const events = story.map((line) => line.replace(/^ *[^ ]+ [^ ]+ +|:.*/g, ''))
  expect(events.filter((event) => !event.endsWith(' starts'))).toEqual([
    'a is removed by boss',
    'b is added by boss',
    'fault#1',
    'a is added',
    '✗ alone',
  ])
})
