import { describe, expect, it } from 'vitest'
import {
  always,
  defineNode,
  eventually,
  ms,
  type NodeSpec,
  simulate,
  traceProperty,
  withParameters,
} from '../../../src/engine.ts'
import { consensusSuite, replicatedLogSuite } from '../../../src/entries/conformance.ts'
import { raft } from '../../../src/entries/raft.ts'
import {
  formatSeed,
  listFaults,
  listRuns,
  listVerdicts,
  planPass,
  planWithout,
} from './contested-runs.ts'
import { createPaxos, safetyMistakes } from './planted-paxos.ts'

it.each(safetyMistakes)(
  '%s is found, and its run passes once corrected',
  { tags: 'slow' },
  (mistake) => {
    const suite = consensusSuite(createPaxos(mistake))
    let run = simulate(suite, { seed: formatSeed(1) })
    for (let number = 2; run.verdict === 'passed' && number <= 4_000; number++)
      run = simulate(suite, { seed: formatSeed(number) })
    expect(run.violations).toMatchObject([{ property: 'agreement' }])
    expect(simulate(consensusSuite(createPaxos()), { plan: run.plan }).verdict).toBe('passed')
  },
)

it.each([1, 2, 3, 4, 5])('a correct Paxos passes with %i servers', (size) => {
  expect(listVerdicts(consensusSuite(createPaxos(), { servers: [size] }), 20)).toEqual(['passed'])
})

describe('the faults', () => {
  const traits = {
    loss: ({ change }) => change?.loss > 0,
    duplicates: ({ change }) => change?.duplication > 0,
    delays: ({ change }) => change?.latency !== undefined,
    crashes: ({ type }) => type === 'crash',
    partitions: ({ type }) => type === 'partition',
  }
  const kinds = Object.keys(traits)

  it.each(kinds)('are of every kind but %s, if that is not tolerated', (kind) => {
    const faults = listFaults(consensusSuite(createPaxos(), { tolerates: { [kind]: false } }))
    expect(kinds.filter((name) => faults.some(traits[name]))).toEqual(
      kinds.filter((name) => name !== kind),
    )
  })

  it('kill only a fixed minority, if no more is tolerated', () => {
    const tolerates = { majorityCrashes: false, powerLoss: false }
    const stops = listFaults(consensusSuite(createPaxos(), { servers: [3], tolerates }))
      .filter((fault) => 'node' in fault)
      .map(({ type, node }) => `${type} ${node}`)
    expect(new Set(stops)).toEqual(new Set(['kill n1']))
  })

  it('keep the order of FIFO links', () => {
    const counter = defineNode('counter', {
      initial: () => ({ sent: 0, latest: {}, isOrdered: true }),
      persistent: ['sent'],
      on: {
        propose(state, _message, ctx) {
          ctx.broadcast({ type: 'count', count: ++state.sent })
        },
        count(state, { count }, ctx) {
          if (count < state.latest[ctx.from]) state.isOrdered = false
          state.latest[ctx.from] = count
        },
      },
    })
    const suite = consensusSuite(counter, { tolerates: { duplicates: false } })
    const holds = [always('ordered', counter, (states) => states.every((it) => it.isOrdered))]
    const network = { ...suite.network, order: 'fifo' as const }
    expect(listVerdicts({ ...suite, holds }, 10)).toContain('ordered')
    expect(listVerdicts({ ...suite, holds, network }, 10)).toEqual(['passed'])
  })
})

describe('a run that ends amid its faults', () => {
  const createServer = (on, boot = (_state, _ctx) => {}) =>
    defineNode('server', { initial: () => ({}), boot, on })

  it.each([
    ['goal', (server) => eventually('added', server, () => false, { within: ms(10) })],
    ['final check', () => traceProperty('added', { memory: () => ({}), atEnd: () => false })],
  ])('does not check a %s that the user has added', (_name, createProperty) => {
    const server = createPaxos()
    const suite = consensusSuite(server)
    const copy = { ...suite, holds: [...suite.holds, createProperty(server)] }
    expect(listVerdicts(copy, 5)).toEqual(['passed'])
    expect(simulate(copy, { seed: 1 }).violations).toMatchObject([{ property: 'added' }])
  })

  it('checks validity', () => {
    const server = createServer({
      propose: (_state, _message, ctx) => ctx.output({ type: 'decided', value: 'mine' }),
    })
    expect(listVerdicts(consensusSuite(server), 3)).toEqual(['validity'])
  })

  it('lets responses precede the first output, if they agree', () => {
    const respondWith = (choose: (value: string) => string) =>
      consensusSuite(
        createServer({
          propose: (_state, { value }, ctx) => ctx.reply({ type: 'decided', value: choose(value) }),
        }),
      )
    expect(
      listVerdicts(
        respondWith(() => 'one'),
        3,
      ),
    ).toEqual(['passed'])
    expect(
      listVerdicts(
        respondWith((value) => value),
        3,
      ),
    ).toEqual(['responses match the decision'])
  })

  it('passes if the traffic keeps growing', () => {
    const broadcast = (_state, _message, ctx) => ctx.broadcast({ type: 'propose' })
    const [run] = listRuns(consensusSuite(createServer({ propose: broadcast })), 1)
    expect(run).toMatchObject({ verdict: 'passed', events: 20_000 })
  })

  it('has few restarts, even if each causes more', () => {
    const server = createServer(
      { propose() {}, hello: (_state, _message, ctx) => ctx.broadcast({ type: 'propose' }) },
      (_state, ctx) => ctx.broadcast({ type: 'hello' }),
    )
    const runs = listRuns(consensusSuite(server, { servers: [5] }), 8)
    expect(Math.max(...runs.map(({ stats }) => stats.faults.crash ?? 0))).toBe(30)
  })
})

describe('the budget', () => {
  const suite = consensusSuite(createPaxos())

  it('comes from the guided and rough runs', () => {
    const [pass, without] = [planPass(suite), planWithout(suite)]
    expect(pass.guided).toBeLessThan(0.8 * without.guided)
    expect(pass.rough).toBeLessThan(without.rough / 2)
    expect(pass.contested).toBeGreaterThan(without.guided + without.rough)
  })

  it.each([
    { tolerates: { delays: false } },
    { tolerates: { partitions: false } },
    { servers: [2] },
  ])('is small and additional with %j', (options) => {
    const limited = consensusSuite(createPaxos(), options)
    const { guided, rough, contested } = planPass(limited)
    expect(planWithout(limited)).toMatchObject({ guided, rough })
    expect(contested).toBeGreaterThan(0)
    expect(contested).toBeLessThan(planPass(suite).contested / 5)
  })

  it('adds few events of external nodes', () => {
    const spec: NodeSpec = createPaxos()()
    const definition = { ...spec.definition, isExternal: true }
    const external = consensusSuite(() => ({ ...spec, definition }))
    expect(planPass(external).contested).toBeGreaterThan(0)
    expect(planPass(external).all).toBeLessThan(1.15 * planWithout(external).all)
  })

  it('is spent on a copy with another network', () => {
    expect(planPass({ ...suite, network: { order: 'fifo' } }).contested).toBeGreaterThan(0)
  })

  it.each([
    ['a log', () => replicatedLogSuite(raft)],
    ['a test of progress alone', () => ({ ...suite, holds: suite.holds.slice(-1) })],
    ['a chosen profile', () => withParameters(suite, { faults: 'lossy' })],
    ['rough=false', () => withParameters(suite, { rough: false })],
    ['a copy with other faults', () => ({ ...suite, faults: suite.faults.slice(1) })],
    [
      'a protocol that tolerates neither delays nor partitions',
      () => consensusSuite(createPaxos(), { tolerates: { delays: false, partitions: false } }),
    ],
  ])('is left to the other runs for %s', (_name, create) => {
    expect(planPass(create())).toEqual(planWithout(create()))
  })
})
