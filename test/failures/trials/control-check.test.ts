import { describe, expect, it } from 'vitest'
import { explain } from '../../../src/failures/explain/explain.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'
import { at, crash, restart } from '../../../src/simulator/faults/fault.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { cluster, defineNode, defineProgram } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { alwaysStep } from '../../../src/simulator/properties/always-step.ts'
import { eventually } from '../../../src/simulator/properties/eventually.ts'
import type { Property } from '../../../src/simulator/properties/property.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { FaultSource, Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'

type Message = { type: 'ping' } | { type: 'pong' }

const server = defineNode<{ pings: number }, Message>('server', {
  initial: () => ({ pings: 0 }),
  on: {
    ping(state, _message, ctx) {
      state.pings++
      ctx.reply({ type: 'pong' })
    },
  },
})

const client = defineProgram<{ served: number }, Message>('client', {
  client: true,
  initial: () => ({ served: 0 }),
  operations: () => [1, 2, 3, 4, 5],
  *run(state, ctx) {
    for (const _ of ctx.operations) {
      yield* ctx.sleep(ms(5))
      if (yield* ctx.call('server', { type: 'ping' }, ms(50))) state.served++
    }
  },
})

const allServed = eventually('all five served', client, ([only]) => only!.served === 5)

const createScenario = (faults: readonly FaultSource[]) =>
  scenario({
    title: 'The client is served five times',
    nodes: { server: server(), spare: server(), client: client() },
    faults: faults as readonly FaultSource<'server'>[],
    until: seconds(1),
    holds: [allServed],
  })

it('keeps operations whose removal alone would violate the property, and shows the crash', {
  tags: 'slow',
}, () => {
  const dies = createScenario([at(ms(12), crash('server'))])
  const { plan, story } = explain(dies, planOf(dies, 1), allServed.name)
  expect(plan.operations.client).toHaveLength(5)
  expect(plan.faults.map(({ fault }) => fault)).toEqual([crash('server')])
  expect(story.join('\n')).toContain('server crashes')
})

it('keeps the recovery action of a fault that must end', () => {
  const comesBack = createScenario([
    at(ms(1), crash('spare')),
    at(ms(2), restart('spare')),
    at(ms(12), crash('server')),
    at(ms(30), restart('server')),
  ])
  const { plan } = shrink(comesBack, planOf(comesBack, 1), allServed.name)
  expect(plan.faults.map(({ fault }) => fault)).toEqual([crash('server'), restart('server')])
})

it('keeps a node without which the property fails from the start', () => {
  const keeper = defineNode<{ holds: boolean }, { type: 'none' }>('keeper', {
    initial: (_options, self) => ({ holds: self === 'n1' }),
    boot(state, ctx) {
      if (ctx.now > 0) state.holds = false
    },
  })
  const somebodyHolds = always('somebody holds it', keeper, (all) => all.some(({ holds }) => holds))
  const lost = scenario({
    title: 'What n1 holds is lost when it restarts',
    nodes: cluster(3, keeper()),
    faults: [at(ms(5), crash('n1', { lasts: ms(1) })), at(ms(6), crash('n2'))],
    until: ms(10),
    holds: [somebodyHolds],
  })
  const { plan } = shrink(lost, planOf(lost, 1), somebodyHolds.name)
  expect(plan.omittedNodes).not.toContain('n1')
  expect(plan.faults.map(({ fault }) => 'node' in fault && fault.node)).toEqual(['n1'])
})

it('keeps a node without which a view of the initial states throws', () => {
  const holds = [
    alwaysStep(
      'no ping is counted',
      { server, client },
      (all) => all.server[0].pings + all.client[0].served,
      (before, after) => after === before,
    ),
  ]
  const counted = { ...createScenario([]), holds }
  const plan = planOf(counted, 1)
  expect(shrink(counted, plan, 'no ping is counted').plan.omittedNodes).toEqual(['spare'])
  expect(() => simulate(counted, { plan: { ...plan, nodes: ['client'] } })).toThrow(UsageError)
})

it('check keeps the operations that a liveness property needs', () => {
  check(createScenario([]), { seed: 1, runs: 20 })
})

describe('a shrunk plan passes once the bug is fixed', () => {
  type Beat = { type: 'beat' }
  const sender = defineNode<object, Beat, { stopsAt: number }, 'beat'>('sender', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(10), 'beat'),
    timeout: {
      beat(_state, ctx) {
        if (ctx.now < ctx.options.stopsAt) ctx.send('receiver', { type: 'beat' })
        ctx.after(ms(10), 'beat')
      },
    },
  })
  const receiver = defineNode<{ lonely: boolean }, Beat, object, 'silence'>('receiver', {
    initial: () => ({ lonely: false }),
    boot: (_state, ctx) => ctx.after(ms(50), 'silence'),
    on: { beat: (_state, _message, ctx) => ctx.after(ms(50), 'silence') },
    timeout: {
      silence(state) {
        state.lonely = true
      },
    },
  })
  const notLonely = always('not lonely', receiver, (all) => all.every(({ lonely }) => !lonely))
  const never = seconds(9)

  /** Shrinks the failure of the first scenario, and runs the result in the second. */
  function expectFixToPass(buggy: Scenario, fixed: Scenario) {
    const { plan, violations } = simulate(buggy, { seed: 1 })
    const shrunk = shrink(buggy, plan, violations[0]!.property)
    expect(simulate(fixed, { plan: shrunk.plan }).violations).toEqual([])
    return shrunk.plan
  }

  it.each([
    ['a sender that stops', ms(100), false, []],
    ['a sender that never starts', 0, false, []],
    [
      'a backup that stops, when the primary crashes',
      ms(100),
      true,
      [at(ms(200), crash('primary'))],
    ],
    [
      'a backup that stops, when the primary is down for a while',
      ms(100),
      true,
      [
        at(ms(10), crash('sender')),
        at(ms(20), restart('sender')),
        at(ms(200), crash('primary')),
        at(ms(400), restart('primary')),
      ],
    ],
  ])('for %s', (_title, stopsAt, hasPrimary, faults) => {
    const create = (time: number) =>
      scenario({
        title: 'Heartbeats continue',
        nodes: {
          ...(hasPrimary && { primary: sender({ stopsAt: never }) }),
          sender: sender({ stopsAt: time }),
          receiver: receiver(),
        } as Scenario['nodes'],
        faults,
        until: seconds(1),
        holds: [notLonely],
      })
    expect(expectFixToPass(create(stopsAt), create(never)).nodes ?? ['sender']).toContain('sender')
  })

  it('for a server that ignores the fifth request, without any fault', () => {
    const tired = defineNode<{ pings: number }, Message>('server', {
      initial: () => ({ pings: 0 }),
      on: {
        ping(state, _message, ctx) {
          if (++state.pings < 5) ctx.reply({ type: 'pong' })
        },
      },
    })
    const fixed = createScenario([])
    const nodes = { server: tired(), spare: server(), client: client() }
    const buggy = scenario({ title: fixed.title, nodes, until: fixed.until, holds: [allServed] })
    expect(expectFixToPass(buggy, fixed).operations.client).toHaveLength(5)
  })

  it('for a program that stops sending', { tags: 'slow' }, () => {
    const listener = inlineProgram(
      `const timer = setTimeout(() => probe.expose({ lonely: true }), 50)
      require('dgram').createSocket('udp4').on('message', () => timer.refresh()).bind(5000)`,
      { state: { lonely: false } },
    )
    const create = (count: number) =>
      scenario({
        title: 'Heartbeats continue',
        nodes: {
          sender: inlineProgram(`let left = ${count}
            const socket = require('dgram').createSocket('udp4')
            setInterval(() => left-- > 0 && socket.send('beat', 5000, 'receiver'), 10)`),
          receiver: listener,
        },
        until: ms(300),
        holds: [always('not lonely', listener, (all) => all.every(({ lonely }) => !lonely))],
      })
    expectFixToPass(create(10), create(Number.POSITIVE_INFINITY))
  })

  it('for a property that also objects to something that the fix leaves alone', () => {
    // Only a crash loses pings, but a run without the restart would be a smaller failure.
    const create = (persistent: 'pings'[]) => {
      const counter = defineNode<{ pings: number }, Message>('server', {
        initial: () => ({ pings: 0 }),
        persistent,
        on: {
          ping(state, _message, ctx) {
            state.pings++
            ctx.reply({ type: 'pong' })
          },
        },
      })
      const counted = eventually('counted', { counter, client }, ({ counter, client }) => {
        if (client[0]!.served < 5) return `only ${client[0]!.served} were served`
        return counter[0]!.pings >= 5 || `the count is ${counter[0]!.pings}`
      })
      return scenario({
        title: 'Pings are counted',
        nodes: { server: counter(), client: client() },
        faults: [at(ms(8), crash('server')), at(ms(9), restart('server'))],
        healAt: ms(500),
        until: seconds(1),
        holds: [counted],
      })
    }
    expectFixToPass(create([]), create(['pings']))
  })
})

it('shrinking does not compute the costly message of any trial', { tags: 'slow' }, () => {
  let explanations = 0
  const isBrief: Property = {
    name: 'is brief',
    type: 'history',
    kinds: [],
    monitor: () => ({
      ended: ({ at }) => (at >= ms(20) ? 'too long' : null),
      explained: () => `too long, explained ${++explanations} times`,
      exercised: () => 1,
    }),
  }
  const counted = { ...createScenario([]), holds: [isBrief] }
  const { trials, run } = shrink(counted, planOf(counted, 1), 'is brief')
  expect(trials).toBeGreaterThan(3)
  expect(explanations).toBe(0)
  expect(run.violations[0]!.message).toMatch(/^too long, explained/)
})
