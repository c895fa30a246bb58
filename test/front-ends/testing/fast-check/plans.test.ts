import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { faultSchedules, plans } from '../../../../src/front-ends/testing/fast-check.ts'
import { crash } from '../../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { forgetfulVoters } from '../../../failures/shrink/forgetful-voters.ts'
import lock from '../lock-server.ts'

const short = { ...forgetfulVoters, until: seconds(3) }

it('plans run, and the same way each time', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(plans(short), (plan) => {
      expect(simulate(short, { plan }).hash).toBe(simulate(short, { plan }).hash)
    }),
    { numRuns: 20 },
  )
})

it('print as scripts', async () => {
  const [plan] = await fc.sample(plans(short, { faults: fc.constant([]) }), { numRuns: 1, seed: 1 })
  expect(fc.stringify(plan)).toBe(
    `nodes n1 n2 n3\nthe scenario's random network, with seed ${plan!.seed}`,
  )
})

it('are plain data that survives serialization', async () => {
  const [plan] = await fc.sample(plans(short), { numRuns: 1 })
  expect(JSON.parse(JSON.stringify(plan))).toEqual(plan)
})

describe('faults', () => {
  it('are those that the scenario draws, or some of them', async () => {
    const drawn = (await fc.sample(plans(lock), { numRuns: 30 })).map(({ faults }) => faults)
    const nodes = new Set(
      drawn.flat().map(({ fault }) => (fault.type === 'crash' ? fault.node : fault.type)),
    )
    expect(nodes).toEqual(new Set(['server']))
    expect(new Set(drawn.map(({ length }) => length)).size).toBeGreaterThan(3)
  })

  it('leave no node down that the scenario brings back', async () => {
    const faults = [
      { at: ms(1), fault: crash('n1') },
      { at: ms(9), fault: { type: 'restart', node: 'n1' } as const },
    ]
    for (const plan of await fc.sample(plans({ ...short, faults }), { numRuns: 20 }))
      expect(plan.faults.at(-1)).toEqual(faults[1])
  })

  it('are empty for a scenario without faults', async () => {
    const drawn = await fc.sample(plans({ ...short, faults: [] }), { numRuns: 20 })
    expect(drawn.every(({ faults }) => faults.length === 0)).toBe(true)
  })

  it('can come from a custom arbitrary', async () => {
    const faults = faultSchedules(['n1'], { until: ms(5) })
    const times = (await fc.sample(plans(short, { faults }), { numRuns: 20 })).flatMap((plan) =>
      plan.faults.map(({ at }) => at),
    )
    expect(Math.max(...times)).toBeLessThan(ms(5))
  })
})

it('conditional faults are armed, or left out', async () => {
  const conditional = [
    { when: () => true, fault: crash('n1') },
    { when: () => true, fault: crash('n2') },
  ]
  const armed = (await fc.sample(plans({ ...short, faults: conditional }), { numRuns: 400 })).map(
    ({ conditions }) => conditions.join(),
  )
  expect(new Set(armed)).toEqual(new Set(['', '0', '1', '0,1']))
})

it('unknown clients are reported', () => {
  expect(() => plans(short, { operations: { client: fc.constant([]) } })).toThrow(
    "Expected plans({ operations }) to name clients with planned operations (there are none), got 'client'.",
  )
  expect(planOf(short, 0).operations).toEqual({})
})

it('the error for a node that takes no operations says what to declare', () => {
  const [id] = Object.keys(short.nodes)
  expect(() => plans(short, { operations: { [id]: fc.constant([]) } })).toThrow(
    /Add operations: \(\) => \[\] .* ctx\.operations/,
  )
})

it('the faults of a swarm scenario fit the parameters of their plan', async () => {
  const idle = defineNode<object, { type: 'none' }>('idle', { initial: () => ({}) })
  const swarm = scenario({ servers: 5 }, ({ servers }) => ({
    title: 'A swarm',
    swarm: { servers: [1, 5] },
    nodes: cluster(servers, idle()),
    faults: [{ at: 1, fault: crash(`n${servers}`) }],
    until: 9,
  }))
  const drawn = await fc.sample(plans(swarm), { numRuns: 30 })
  expect(new Set(drawn.map(({ parameters }) => parameters!.servers))).toEqual(new Set([1, 5]))
  for (const plan of drawn) {
    for (const { fault } of plan.faults)
      expect(fault).toEqual(crash(`n${plan.parameters!.servers}`))
    expect(simulate(swarm, { plan }).verdict).toBe('passed')
  }
})
