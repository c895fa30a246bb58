import { describe, expect, test } from 'vitest'
import {
  always,
  cluster,
  crashes,
  defineNode,
  explain,
  ms,
  planOf,
  scenario,
  simulate,
  verify,
  withParameters,
} from '../../../../src/engine.ts'
import { recordRun } from '../../../../src/failures/recording/recording.ts'

const greeter = defineNode<{ greetings: number }, { type: 'hello' }>('greeter', {
  initial: () => ({ greetings: 0 }),
  boot: (_state, ctx) => ctx.broadcast({ type: 'hello' }),
  on: {
    hello(state) {
      state.greetings++
    },
  },
})

const atMost = (limit: number) =>
  always('few greetings', greeter, (nodes) => nodes.every(({ greetings }) => greetings <= limit))

const greeters = scenario({ size: 2, limit: 99 }, ({ size, limit }) => ({
  title: 'Greeters',
  swarm: { size: [2, 3, 5], limit: [3, 99] },
  nodes: cluster(size, greeter()),
  faults: [crashes({ every: ms(50), downFor: [ms(1), ms(2)] })],
  until: ms(100),
  holds: [atMost(limit)],
  verify: { crashes: 0 },
}))

const plans = Array.from({ length: 40 }, (_, seed) => planOf(greeters, seed))
const failing = plans.find(({ parameters }) => parameters!.size === 5 && parameters!.limit === 3)!

describe('a scenario with a swarm', () => {
  test('draws every combination of its parameters', () => {
    expect(new Set(plans.map(({ parameters }) => JSON.stringify(parameters))).size).toBe(6)
  })

  test('runs each seed as the scenario with those parameters does', () => {
    for (const { seed, parameters } of plans) {
      const { hash, verdict } = simulate(withParameters(greeters, parameters!), { seed })
      expect(simulate(greeters, { seed })).toMatchObject({ hash, verdict })
    }
  })

  test('replays, records and explains a plan that went through JSON', () => {
    const plan = JSON.parse(JSON.stringify(failing))
    expect(simulate(greeters, { plan, record: true }).trace!.scenario.nodes).toHaveProperty('n5')
    expect(recordRun(greeters, plan).nodes).toHaveLength(5)
    expect(explain(greeters, plan, 'few greetings').script).toContain('parameters size=5 limit=3')
  })

  test('keeps the parts that a caller has replaced', () => {
    expect(simulate(greeters, { plan: failing }).verdict).toBe('violated')
    expect(simulate({ ...greeters, holds: [atMost(50)] }, { plan: failing }).verdict).toBe('passed')
    expect(planOf({ ...greeters, faults: [] }, failing.seed).faults).toEqual([])
  })

  test('draws only the parameters that are not fixed', () => {
    expect(planOf(withParameters(greeters, { size: 4 }), 1).parameters).toEqual({
      limit: expect.any(Number),
    })
  })

  test('is model-checked with its defaults', () => {
    expect(verify(greeters, { seed: failing.seed }).verdict).toBe('verified')
  })

  test.each([
    [{ sise: [3] }, /Did you mean 'size'/],
    [{ size: ['3'] }, /to be a number/],
    [{ size: [] }, /a list of 1 or more/],
  ])('refuses the swarm %j', (swarm, message) => {
    const build = () =>
      scenario({ size: 2 }, ({ size }) => ({
        title: 'T',
        swarm,
        nodes: cluster(size, greeter()),
        until: 1,
      }))
    expect(build).toThrow(message)
  })

  test('refuses a property that its defaults lack, since no report would list it', () => {
    const partial = scenario({ checks: false }, ({ checks }) => ({
      title: 'T',
      swarm: { checks: [true] },
      nodes: cluster(2, greeter()),
      until: 1,
      holds: checks ? [atMost(0)] : [],
    }))
    expect(() => simulate(partial, { seed: 1 })).toThrow(/'few greetings'.*not with its defaults/)
  })
})
