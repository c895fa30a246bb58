import {
  always,
  at,
  clogs,
  cluster,
  constant,
  crash,
  defineNode,
  delayMessages,
  explain,
  ms,
  percent,
  planOf,
  scenario,
  simulate,
  uniform,
} from 'lightcone'
import { expect, it } from 'vitest'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { removeReplaceableEntries } from '../../../src/failures/steps/replaceable-entries.ts'
import { ShortestRun } from '../../../src/failures/steps/shortest-run.ts'
import { addSteeringNote } from '../../../src/failures/steps/steering.ts'
import { atCall } from '../../../src/simulator/faults/call-fault.ts'
import { fixedPlan, pinLosses } from '../steps/scenarios.ts'

const counter = defineNode<{ pings: number }, { type: 'ping' }, object, 'start'>('counter', {
  initial: () => ({ pings: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'start'),
  timeout: { start: (_state, ctx) => ctx.broadcast({ type: 'ping' }) },
  on: {
    ping(state) {
      state.pings++
    },
  },
})

it.each([
  [{}, ' (1 of each type on each link)'],
  [{ type: 'ping', from: ['a'] }, ' (1 on each link)'],
  [{ from: ['a'], to: ['b'] }, ' (1 of each type)'],
  [{ type: 'ping', from: ['a'], to: ['b'] }, ''],
])('a report says what the count of a delay of %j applies to', (filter, remark) => {
  const world = scenario({
    title: 'A ping is repeated',
    nodes: { a: counter(), b: counter() },
    network: { latency: constant(ms(1)) },
    faults: [at(0, delayMessages({ ...filter, by: ms(5), count: 1, duplicate: true }))],
    until: ms(50),
    holds: [always('once', counter, (all) => all.every(({ pings }) => pings <= 1))],
  })
  const { introduction, steps } = explain(world, planOf(world, 1), 'once', {
    stop: () => true,
    stopAnalysis: () => false,
  }).overview
  const getEnd = (text: string) => text.split('after 5 ms')[1]
  expect(getEnd(introduction![0]!)!.split('.')[0]).toBe(remark)
  expect(getEnd(steps.find(({ kind }) => kind === 'fault')!.text)).toBe(remark)
})

/** `a` sends the numbers 1 to 6, one every 10 ms, and `b` must not get them as in `forbidden`. */
function createStream(
  forbidden: string,
  getType = (_number: number) => 'item',
  latency = constant(ms(1)),
) {
  const sender = defineNode('sender', {
    initial: () => ({ sent: 0 }),
    boot: (_state, ctx) => ctx.after(ms(10), 'next'),
    timeout: {
      next(state, ctx) {
        const number = ++state.sent
        ctx.send('b', { type: getType(number), number })
        if (state.sent < 6) ctx.after(ms(10), 'next')
      },
    },
  })
  const receive = (state, { number }) => {
    state.got += number
  }
  const receiver = defineNode('receiver', {
    initial: () => ({ got: '' }),
    persistent: ['got'],
    on: { first: receive, item: receive },
  })
  return scenario({
    title: 'A stream has gaps',
    nodes: { a: sender(), b: receiver() },
    network: { latency, loss: percent(1) },
    until: ms(200),
    holds: [always('allowed', receiver, ([{ got }]) => got !== forbidden)],
  })
}

const atItem = (nth, action) => atCall({ from: 'a', to: 'b', name: 'item', nth }, 'request', action)

const introduce = (world, plan) =>
  explain(world, plan, 'allowed', { stop: () => true, stopAnalysis: () => false }).overview
    .introduction

it.each([
  ['156', [2, 3, 4], /^This run needs 1 fault: 3 losses on a → b \(item; /],
  ['36', [1, 2, 4, 5], /^This run needs 2 faults: 2 losses on .*; 2 losses on /],
])('the losses of one link in one period are one fault: %s', (forbidden, lost, expected) => {
  const pinned = { network: pinLosses('a', 'b', ...lost) }
  const named = { faults: lost.map((nth) => atItem(nth, { type: 'drop' })) }
  for (const losses of [pinned, named])
    expect(introduce(createStream(forbidden), { ...fixedPlan, ...losses })[0]).toMatch(expected)
})

it('the messages that one link holds until the end are one fault', () => {
  const pins = [2, 3].map((nth) => ({ from: 'a', to: 'b', nth, arrivals: [ms(900)] }))
  const plan = { ...fixedPlan, network: { latency: ms(1), pins } }
  expect(introduce(createStream('14'), plan)[0]).toBe(
    'This run needs 1 fault: 2 undelivered messages on a → b (item; 20 ms to 30 ms).',
  )
})

it('two holds of one message are one fault', () => {
  const faults = [10, 15].map((by) => atItem(1, { type: 'hold', by: ms(by) }))
  const { plan } = explain(createStream('231'), { ...fixedPlan, faults }, 'allowed')
  expect(plan.faults).toMatchObject([{ fault: { nth: 1, action: { type: 'hold' } } }])
})

/** Both the crash and the first pin lose the second item. The last pin has no effect. */
const redundantPlan = {
  ...fixedPlan,
  faults: [at(ms(15), crash('b', { lasts: ms(10) }))],
  network: pinLosses('a', 'b', 2, 4, 6),
}

it('faults that replace each other are neither called needed nor dismissed', () => {
  expect(introduce(createStream('135'), redundantPlan)[0]).toBe(
    'This run needs at least 1 fault: a → b item dropped.',
  )
})

it('a shortened plan keeps one of two faults that replace each other, and needs it', () => {
  const world = createStream('135')
  const start = recordSteps(world, redundantPlan)
  const best = new ShortestRun(world, start, redundantPlan, { cost: 0, trials: 0 }, true)
  expect(removeReplaceableEntries(best, { stop: () => false })).toEqual({
    necessary: new Set(['pin#1', 'pin#2']),
    unnecessary: [],
    replaceable: [],
    isStopped: false,
    isComplete: true,
  })
  expect(best.current.plan.faults).toEqual([])
  expect(best.current.plan.network.pins).toHaveLength(2)
})

it('a stored note on what a plan needs is tested before it is printed', () => {
  const world = createStream('135')
  // The first item is late without harm, and the sixth is never sent.
  const pins = [...redundantPlan.network.pins, { from: 'a', to: 'b', nth: 1, arrivals: [ms(3)] }]
  const network = { ...redundantPlan.network, pins }
  const run = simulate(world, { plan: { ...fixedPlan, network } })
  const untrue = { necessary: new Set<string>(), shorteningLosses: 3, isComplete: true }
  const plan = addSteeringNote(run, untrue)
  const { isTested: _, ...steering } = plan.steering
  for (const note of [plan.steering, steering, { ...plan.steering, isComplete: false }])
    expect(introduce(world, { ...plan, steering: note }).join(' ')).toMatch(
      /needs 2 faults.* 1 message /,
    )
})

it('a loss starts another period if its type was delivered since the last loss', () => {
  const world = createStream('24', (number) => (number === 1 ? 'first' : 'item'))
  const plan = { ...fixedPlan, network: pinLosses('a', 'b', 1, 3) }
  expect(introduce(world, plan)[0]).toMatch(/^This run needs 2 faults/)
})

it('a report says why it names no fault', () => {
  const world = createStream('13')
  const { overview } = explain(world, redundantPlan, 'allowed', { stop: () => true })
  expect(overview.introduction[0]).toMatch(/^Time ran out/)
  expect(introduce(world, redundantPlan)[0]).toMatch(/they replace each other/)
})

it('the timers that a shortened plan needs are marked, and are no faults', () => {
  const world = createStream('21')
  const timers = [2, 3].map((nth) => ({ node: 'a', timer: 'next', nth, after: ms(1) }))
  const network = { latency: ms(1), pins: [{ from: 'a', to: 'b', nth: 1, arrivals: [2_500] }] }
  const run = simulate(world, { plan: { ...fixedPlan, network, timers } })
  const note = { necessary: new Set(['pin#1']), shorteningLosses: 0, isComplete: true }
  const { necessary, overview } = explain(world, addSteeringNote(run, note), 'allowed')
  expect(necessary).toEqual(['pin#1', 'timer#1'])
  expect(overview.introduction[0]).toMatch(/^This run needs 1 fault/)
})

it('a node does not stay only because a generated clog names it', () => {
  const stamper = defineNode('stamper', {
    initial: () => ({ isLate: false }),
    boot: (_state, ctx) => ctx.after(ms(10), 'start'),
    timeout: { start: (_state, ctx) => ctx.broadcast({ type: 'ping' }) },
    on: {
      ping(state, _message, ctx) {
        state.isLate = ctx.now > ms(20)
      },
    },
  })
  const world = scenario({
    title: 'A ping is late',
    nodes: cluster(4, stamper()),
    network: { latency: constant(ms(1)), order: 'fifo' },
    faults: [clogs({ every: ms(50), lastFor: [ms(20), ms(40)] })],
    until: ms(100),
    holds: [always('in time', stamper, (all) => !all.some(({ isLate }) => isLate))],
  })
  const faults = [at(0, { type: 'clog', from: ['n1', 'n2', 'n3'], to: ['n4'], lasts: ms(30) })]
  expect(explain(world, { ...fixedPlan, faults }, 'in time').after.nodes).toBe(2)
})

it('a latency within its usual range is no fault, but is named if the failure needs it', () => {
  const pins = [
    { from: 'a', to: 'b', nth: 1, arrivals: [] },
    { from: 'a', to: 'b', nth: 2, arrivals: [ms(15)] },
  ]
  const plan = { ...fixedPlan, network: { latency: ms(1), pins } }
  expect(introduce(createStream('32', undefined, uniform(ms(1), ms(20))), plan)[0]).toMatch(
    /^This run needs 1 fault: .*\. It depends on the timing of pin#2\.$/,
  )
})
