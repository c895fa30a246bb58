import {
  at,
  chaos,
  cluster,
  defineNode,
  describeFault,
  eventually,
  heal,
  ms,
  permanentFaults,
  planOf,
  restart,
  scenario,
  shrink,
  simulate,
  UsageError,
  withParameters,
} from 'lightcone'
import { expect, test } from 'vitest'
import { isPermanent } from '../../../../src/simulator/faults/fault.ts'
import { parseFault } from '../../../../src/simulator/faults/parse.ts'

const healAt = ms(100)

/** Records the peers that it has heard from since `healAt`. */
const pinger = defineNode<{ heard: string[] }, { type: 'ping' }, object, 'tick'>('pinger', {
  initial: () => ({ heard: [] }),
  boot: (_state, ctx) => ctx.after(ms(20), 'tick'),
  on: {
    ping({ heard }, _message, ctx) {
      if (ctx.now > healAt && !heard.includes(ctx.from)) heard.push(ctx.from)
    },
  },
  timeout: {
    tick(_state, ctx) {
      ctx.broadcast({ type: 'ping' })
      ctx.after(ms(20), 'tick')
    },
  },
})

const pingers = (count: number) =>
  scenario({
    title: 'Nodes ping each other',
    nodes: cluster(5, pinger()),
    faults: [
      chaos({ atMost: 5, every: ms(20), lastFor: [ms(1), ms(30)] }),
      permanentFaults({ kinds: ['crash', 'partition'] }),
      at(healAt - 1, heal()),
      at(healAt - 1, restart('n1')),
    ],
    healAt,
    until: ms(200),
    holds: [
      eventually(
        'enough nodes hear each other',
        pinger,
        (states) => states.filter(({ heard }) => heard.length >= count - 1).length >= count,
      ),
    ],
  })

test('a majority is connected after healing, and some fault stays', { tags: 'slow' }, () => {
  for (let seed = 1; seed <= 20; seed++) {
    expect(simulate(pingers(3), { seed }).violations).toEqual([])
    expect(simulate(pingers(5), { seed }).violations).toHaveLength(1)
  }
})

test('shrinking keeps one of the permanent faults, and makes no other fault permanent', () => {
  const run = simulate(pingers(5), { seed: 1 })
  const { faults } = shrink(pingers(5), run.plan, 'enough nodes hear each other').plan
  expect(faults).toHaveLength(1)
  expect(run.plan.faults.map(({ fault }) => fault).filter(isPermanent)).toContainEqual(
    faults[0]!.fault,
  )
})

test('a permanent fault can be written as text and read back', () => {
  for (let seed = 1; seed <= 10; seed++)
    for (const { fault } of planOf(pingers(3), seed).faults.filter((one) => isPermanent(one.fault)))
      expect(parseFault(describeFault(fault))).toEqual(fault)
})

test('faults that would begin after healing, or are permanent for a time, are refused', () => {
  const late = { ...pingers(3), faults: [permanentFaults({ between: [healAt, ms(150)] })] }
  expect(() => planOf(late, 1)).toThrow(UsageError)
  const faults = [at(0, parseFault('crash n1 for 1 ms for ever'))]
  expect(() => scenario({ title: 'Both', nodes: cluster(1, pinger()), faults, until: 1 })).toThrow(
    UsageError,
  )
})

test('only guided runs draw from guidedSwarm, unless the parameter is fixed', () => {
  const swarm = scenario({ size: 1 }, ({ size }) => ({
    title: 'Guided runs get more nodes',
    guidedSwarm: { size: [2] },
    nodes: cluster(size, pinger()),
    until: 1,
  }))
  expect(planOf(swarm, 1).parameters).toBeUndefined()
  expect(planOf(swarm, 'game 1').parameters).toEqual({ size: 2 })
  expect(planOf(withParameters(swarm, { size: 3 }), 'game 1').parameters).toBeUndefined()
})
