import {
  at,
  crash,
  crashes,
  ms,
  type Plan,
  planOf,
  type Scenario,
  shrink,
  simulate,
} from 'lightcone'
import { expect, it } from 'vitest'
import { ShrinkSession } from '../../../src/failures/shrink/shrink-session.ts'
import { createMovedCounter, property } from '../../search/guided/glue/moved-counter.ts'

const counter = createMovedCounter()
const corrected = createMovedCounter({ installsTwice: false })

const fails = (subject: Scenario, plan: Plan) => simulate(subject, { plan }).violations.length > 0

/** Returns a plan in which crashes of `r1` postpone the `install`, and the time of that. */
function postponeInstall(subject: Scenario, seed: string | number, crashCount: number) {
  const faults = Array.from({ length: crashCount }, (_, index) =>
    at(ms(15 + 50 * index), crash('r1', { lasts: ms(27) })),
  )
  const plan = { ...planOf(subject, seed), faults }
  const { sent } = simulate(subject, { plan, recordSent: true })
  return { plan, installAt: sent.find(({ from }) => from === 'mover').at }
}

/** The crash of the mover hits its `install` only with all the crashes of `r1`. */
function crashAtInstall(subject: Scenario, seed: string | number, crashCount: number): Plan {
  const { plan, installAt } = postponeInstall(subject, seed, crashCount)
  return { ...plan, faults: [...plan.faults, at(installAt + 1, crash('mover', { lasts: ms(1) }))] }
}

function findFailing(subject: Scenario, createPlan: (seed: number) => Plan): Plan {
  return Array.from({ length: 30 }, (_, seed) => createPlan(seed)).find((plan) =>
    fails(subject, plan),
  )
}

const restart = (subject: Scenario, plan: Plan, options = {}) =>
  new ShrinkSession(subject, plan, property, options).restartCalmly()?.plan

/** Notes whether cutting or steering has begun, and ends both at once. */
function shrinkAndObserve(plan: Plan) {
  let isShortened = false
  const stopShortening = () => {
    isShortened = true
    return true
  }
  const options = { stopCutting: stopShortening, stopSteering: stopShortening }
  return { shrunk: shrink(counter, plan, property, options), isShortened }
}

const oneAddition = createMovedCounter({
  adds: 1,
  faults: [crashes({ every: ms(50), downFor: [ms(1), ms(30)] })],
})
const late = (subject: Scenario) => findFailing(subject, (seed) => crashAtInstall(subject, seed, 5))

it('reduces a run whose faults only shift each other to one, without cuts or steering', {
  tags: 'slow',
}, () => {
  const plan = late(counter)
  const { shrunk, isShortened } = shrinkAndObserve(plan)
  expect(shrunk.plan.faults).toMatchObject([{ fault: { type: 'crash', node: 'mover' } }])
  expect(shrunk.plan.network.pins).toEqual([])
  expect(isShortened).toBe(false)
  expect(shrunk.from).toBe(plan)
  expect(shrunk.before.faults).toBe(6)
  expect(fails(corrected, shrunk.plan)).toBe(false)
})

it.each([
  { run: 'an aimed run', prefix: 'game ', crashCount: 0, isShortened: false },
  { run: 'a seed with one crash', prefix: '', crashCount: 0, isShortened: true },
  {
    run: 'a guided run that also crashes a replica',
    prefix: 'game ',
    crashCount: 1,
    isShortened: true,
  },
])(
  'cuts and steers $run: $isShortened',
  { tags: 'slow' },
  ({ prefix, crashCount, isShortened }) => {
    const plan = findFailing(counter, (seed) =>
      crashAtInstall(counter, `${prefix}${seed}`, crashCount),
    )
    expect(shrinkAndObserve(plan).isShortened).toBe(isShortened)
  },
)

it('aims a duplicate at the kind of message that it hit', { tags: 'slow' }, () => {
  const pins = [{ from: 'mover', to: 'r1', nth: 1, arrivals: [ms(1), ms(100)] }]
  const plan = findFailing(counter, (seed) => ({ ...postponeInstall(counter, seed, 2).plan, pins }))
  expect(restart(counter, plan)).toMatchObject({
    faults: [],
    network: { pins: [{ from: 'mover', to: 'r1', arrivals: { length: 2 } }] },
  })
})

it('keeps no run that violates the property in another way', { tags: 'slow' }, () => {
  const describeLoss = ({ boots }) => (boots > 1 ? 'a restart lost additions' : 'installed twice')
  const subject = createMovedCounter({ describeLoss })
  expect(restart(subject, late(subject))).toBeUndefined()
})

it('draws other workloads, but not in place of one that the seed did not draw', {
  tags: 'slow',
}, () => {
  const plan = late(oneAddition)
  expect(restart(oneAddition, plan).operations).not.toEqual(plan.operations)
  const handWritten = { ...plan, operations: { u: [{ after: plan.operations.u[0].after + 1 }] } }
  expect(restart(oneAddition, handWritten)).toBeUndefined()
})

it('keeps the faults that the scenario prescribes', { tags: 'slow' }, () => {
  const prescribed = at(ms(900), crash('r3', { lasts: ms(30) }))
  const subject = createMovedCounter({ faults: [...counter.faults, prescribed] })
  const plan = late(counter)
  expect(restart(subject, { ...plan, faults: [...plan.faults, prescribed] }).faults.at(-1)).toEqual(
    prescribed,
  )
})

it('ends when shrinking is stopped', { tags: 'slow' }, () => {
  let calls = 0
  expect(restart(counter, late(counter), { stop: () => calls++ > 0 })).toBeUndefined()
})

it('keeps the network of a scenario whose links a constant latency would bypass', {
  tags: 'slow',
}, () => {
  const subject = createMovedCounter({ network: { bandwidth: 1_000_000 } })
  const plan = restart(subject, late(subject))
  expect(plan.faults).toHaveLength(1)
  expect(plan.network).toBeUndefined()
})
