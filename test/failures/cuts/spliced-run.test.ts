import { at, crash, crashes, ms, partitions, planOf, restart, simulate, uniform } from 'lightcone'
import { expect, it } from 'vitest'
import { drawCut } from '../../../src/failures/cuts/cut.ts'
import { recordDecisions } from '../../../src/failures/cuts/recorded-decisions.ts'
import { SplicedRun } from '../../../src/failures/cuts/spliced-run.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { createRequests, fixedPlan, pinLosses } from '../steps/scenarios.ts'
import { createTicks } from './scenarios.ts'

const middle = {
  from: ms(100),
  to: ms(300),
  hasFreshStart: false,
  matching: 'time',
  keptOperations: 'none',
}
const createWorld = (settings) => createTicks({ until: ms(600), ...settings }, Infinity)
const listLost = ({ sent }) => sent.filter(({ arrivals }) => arrivals.length === 0)

/** Returns the run of the plan that a cut yields. */
function splice(world, plan, cut = middle, mayAddLosses = true) {
  const source = recordDecisions(world, plan)
  const spliced = new SplicedRun(new FaultModel(world), source, cut, {
    seed: '9',
    mayAddLosses,
  })
  const run = simulate(world, { plan: spliced.toPlan(spliced.execute()), recordSent: true })
  return {
    plan: run.plan,
    sent: run.sent,
    history: run.history,
    excessFaults: spliced.excessFaults,
  }
}

function drawCuts() {
  const random = new Random('cuts')
  return Array.from({ length: 30 }, () => drawCut(random, ms(600)))
}

it.each(['time', 'order'])('an empty cut repeats a run under another seed, by %s', (matching) => {
  const world = createWorld({ network: { latency: uniform(ms(1), ms(9)), loss: 200_000 } })
  const { plan, sent } = simulate(world, { seed: 1, recordSent: true })
  expect(splice(world, plan, { ...middle, to: middle.from, matching }).sent).toEqual(sent)
})

it('a FIFO link stays in order, also if the plan is shrunk further', () => {
  const world = createWorld({ network: { latency: uniform(ms(1), ms(40)), order: 'fifo' } })
  for (const cut of drawCuts()) {
    const { timers: _, ...plan } = splice(world, planOf(world, 1), cut).plan
    const { sent } = simulate(world, { plan, recordSent: true })
    const times = sent.map((message) => message.at + message.arrivals[0])
    expect(times).toEqual(times.toSorted((a, b) => a - b))
  }
})

it('losses are repeated for no longer than a partition may last', () => {
  const world = createWorld({ faults: [partitions({ every: ms(400), lastFor: [ms(5), ms(30)] })] })
  const all = Array.from({ length: 80 }, (_, index) => index + 1)
  const run = splice(world, { ...fixedPlan, network: pinLosses('sender', 'receiver', ...all) })
  const firstDelivered = run.sent.findIndex(({ arrivals }) => arrivals.length > 0)
  expect(run.sent[firstDelivered - 1].at - run.sent[0].at).toBeLessThan(ms(30))
})

it('no loss is added where silence alone violates the property', () => {
  const world = createWorld({ network: { latency: uniform(ms(1), ms(2)), loss: 500_000 } })
  const { length } = simulate(world, { plan: fixedPlan, recordSent: true }).sent
  const plan = { ...fixedPlan, network: pinLosses('sender', 'receiver', length) }
  const counts = drawCuts().map((cut) => listLost(splice(world, plan, cut, false)).length)
  expect(Math.max(...counts)).toBe(1)
})

it('later faults move, prescribed ones stay, and a restart still follows its crash', () => {
  const prescribed = at(ms(250), crash('sender', { lasts: ms(1) }))
  const faults = [
    at(ms(90), crash('receiver')),
    at(ms(110), restart('receiver')),
    at(ms(150), crash('receiver', { lasts: ms(5) })),
    prescribed,
    at(ms(400), crash('receiver', { lasts: ms(5) })),
  ]
  const { plan } = splice(createWorld({ faults: [prescribed] }), { ...fixedPlan, faults })
  expect(plan.faults.map((timed) => timed.at)).toEqual([ms(90), ms(100), ms(200), ms(250)])
})

it('crashes that a cut joins to one long outage count as excess', () => {
  const world = createWorld({ faults: [crashes({ every: ms(200), downFor: [ms(5), ms(30)] })] })
  const countExcess = (time) => {
    const faults = [ms(70), time].map((start) => at(start, crash('receiver', { lasts: ms(30) })))
    return splice(world, { ...fixedPlan, faults }).excessFaults
  }
  expect([ms(301), ms(450)].map(countExcess)).toEqual([1, 0])
})

it('the operations of the period go, and a client pauses until its next one is due', () => {
  const world = createRequests({
    on: { get: (_state, _message, ctx) => ctx.reply({ type: 'value' }) },
  })
  const operations = { c: [50, 100, 200].map((pause) => ({ after: ms(pause), input: { pause } })) }
  const plan = { ...fixedPlan, operations }
  const listStarts = ({ history }) => history.map(({ invokedAt }) => invokedAt)
  const [first, , last] = listStarts(simulate(world, { plan }))
  expect(listStarts(splice(world, plan))).toEqual([first, last - ms(200)])
  const crowded = splice(world, plan, { ...middle, keptOperations: 'all' }).plan.operations.c
  expect(Math.min(...crowded.map(({ after }) => after))).toBeGreaterThanOrEqual(ms(5))
})
