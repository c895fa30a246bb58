// Each test offers a candidate that fails, and that only one guard refuses.

import { at, crash, crashes, delayMessages, ms, percent, simulate, uniform } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { ShortestRun } from '../../../src/failures/steps/shortest-run.ts'
import { withEventCounters } from '../../../src/simulator/kernel/activity.ts'
import {
  createFailover,
  createRequests,
  createRounds,
  createScripted,
  fixedPlan,
  pinLosses,
} from './scenarios.ts'

const latency = uniform(ms(1), ms(5))
const lossy = { network: { latency, loss: percent(1) } }

function start(world, plan = fixedPlan) {
  const work = { cost: 0, trials: 0 }
  return new ShortestRun(world, recordSteps(world, plan), plan, work, true)
}

function adopts(world, change, original = {}) {
  const plan = { ...fixedPlan, ...change }
  expect(simulate(world, { plan }).verdict).toBe('violated')
  return start(world, { ...fixedPlan, ...original }).tryPlan(plan, () => true)
}

/** The timer `early` ends the run, unless a pin lets `late` come first. */
function adoptsOtherTimer(early, late) {
  const world = createScripted([], {
    boot(_state, ctx) {
      ctx.after([ms(10), ms(30)], 'early')
      ctx.after(ms(20), 'late')
    },
    timeout: { early, late },
  })
  const pin = (after) => ({ timers: [{ node: 's', timer: 'early', nth: 1, after }] })
  return adopts(world, pin(ms(30)), pin(ms(10)))
}

describe('a shorter run is refused', () => {
  it('if it loses a message that the scenario cannot lose', () => {
    const change = { network: pinLosses('n1', 'n2', 1) }
    expect(adopts(createRounds({}, lossy), change)).toBe(true)
    expect(adopts(createRounds({}, { network: { latency } }), change)).toBe(false)
  })

  it('if its faults join to a longer outage than the scenario allows', () => {
    const world = createRounds(
      {},
      { faults: [crashes({ every: ms(100), downFor: [ms(20), ms(30)] })] },
    )
    const faults = [1, 32].map((time) => at(ms(time), crash('n1', { lasts: ms(30) })))
    expect(adopts(world, { faults: faults.slice(0, 1) })).toBe(true)
    expect(adopts(world, { faults })).toBe(false)
  })

  it('if it throws another error', () => {
    const throwOne = () => {
      throw new TypeError('broken')
    }
    const throwAnother = () => {
      throw new RangeError('broken')
    }
    expect(adoptsOtherTimer(throwOne, throwOne)).toBe(true)
    expect(adoptsOtherTimer(throwOne, throwAnother)).toBe(false)
  })

  it('if the property objects in other words', () => {
    const report = (error) => (state) => {
      state.error = error
    }
    expect(adoptsOtherTimer(report('disk 1 is full'), report('disk 2 is full'))).toBe(true)
    expect(adoptsOtherTimer(report('disk 1 is full'), report('no leader'))).toBe(false)
  })

  it('if it fails only for lack of an operation', () => {
    const world = createRequests(
      {
        boot: (_state, ctx) => ctx.after(ms(8), 'giveUp'),
        on: { get: (_state, _message, ctx) => ctx.cancel('giveUp') },
        timeout: {
          giveUp(state) {
            state.error = 'no request'
          },
        },
      },
      lossy,
    )
    const operations = { c: [{ after: ms(5), input: {} }] }
    const original = { operations, network: pinLosses('c', 's', 1) }
    expect(adopts(world, original, original)).toBe(true)
    expect(adopts(world, { operations: { c: [] } }, original)).toBe(false)
  })

  it('if added losses cause its failure', () => {
    const best = start(createFailover({}, lossy))
    const { steps } = best.current
    best.tryList({ steps: steps.filter(({ from, node }) => from === 'b' && node === 'b') })
    const fixed = createFailover({ isFixed: true }, lossy)
    expect(simulate(fixed, { plan: best.current.plan }).violations).toEqual([])
  })
})

it('a message that a fault delays keeps its own latency when steered', () => {
  const late = (state, _message, ctx) => {
    if (ctx.now >= ms(34)) state.error = 'late'
  }
  const faults = [at(0, delayMessages({ by: ms(20) }))]
  const world = createScripted([[10, 'late']], { on: { late } }, { network: { latency }, faults })
  const network = { latency: ms(1), pins: [{ from: 'c', to: 's', nth: 1, arrivals: [ms(5)] }] }
  expect(start(world, { ...fixedPlan, faults, network }).canSteer()).toBe(true)
})

it('messages are held back on a reliable link only if it can outlast a timer', () => {
  const holdsBack = (latencyMax) =>
    start(createRounds({}, { network: { latency: uniform(ms(1), latencyMax) } })).mayAddLosses
  expect([ms(5), ms(50)].map(holdsBack)).toEqual([false, true])
})

it('a rejected list is charged but not run again, unless its timing or its steps differ', () => {
  const world = createRounds({}, lossy)
  const work = { cost: 0, trials: 0 }
  const best = new ShortestRun(world, recordSteps(world, fixedPlan), fixedPlan, work, true)
  const [first] = best.current.steps
  const reject = (step, timing) => {
    const { cost } = work
    const counters = new Int32Array(2)
    expect(withEventCounters(counters, () => best.tryList({ steps: [step] }, [timing]))).toBe(false)
    return { hasRun: counters.some(Boolean), cost: work.cost - cost }
  }
  const { hasRun, cost } = reject(first, 'earliest')
  expect(hasRun).toBe(true)
  expect(reject(first, 'earliest')).toEqual({ hasRun: false, cost })
  expect(reject(first, 'hurried')).toEqual({ hasRun: false, cost })
  expect(reject(first, 'recorded').hasRun).toBe(true)
  expect(reject({ ...first, at: 1 }, 'recorded').hasRun).toBe(true)
})
