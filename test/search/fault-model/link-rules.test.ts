import { describe, expect, test } from 'vitest'
import { findDisallowedFault } from '../../../src/failures/regression/disallowed-fault.ts'
import { RegressionSearch } from '../../../src/failures/regression/regression-search.ts'
import { createSavedSteps, StepReplay } from '../../../src/failures/regression/step-replay.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { at, constant, degrade, ms, percent, simulate } from '../../../src/lightcone.ts'
import { AllowedFaults } from '../../../src/search/fault-model/allowed-faults.ts'
import { restrictPins } from '../../../src/search/fault-model/allowed-pins.ts'
import { ChaosModel } from '../../../src/search/fault-model/chaos-model.ts'
import { breaksLinkRules, keepLinkRules } from '../../../src/search/fault-model/pin-correction.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { defaultLink } from '../../../src/simulator/network/link.ts'
import { createScenario, isOrdered, property, rows, ways } from './links.ts'

const names = Object.keys(defaultLink)
const cells = names.flatMap((name) => Object.keys(ways).map((way) => [name, way]))
const runNumbers = Array.from({ length: 16 }, (_, index) => index + 1)

const passes = (subject, options = { seed: 1 }) =>
  simulate(subject, options).violations.length === 0

function listGuidedFailures(subject) {
  const search = new GuidedSearch(subject)
  return runNumbers.flatMap((number) => search.run(number).failingRun ?? [])
}

test('every option of links has a row', () => {
  expect(Object.keys(rows).sort()).toEqual(names.toSorted())
})

test.for(names)('without %s, its guarantee fails', (name) => {
  expect(passes(createScenario(name, null, { faults: [] }))).toBe(false)
  expect(passes(createScenario(name, null, { faults: [], connects: true }))).toBe(
    rows[name].isImpliedOnConnections ?? false,
  )
})

describe.for(cells)('%s, set by %s,', ([name, way]) => {
  test('holds for messages', () => {
    expect(passes(createScenario(name, way, { faults: [] }))).toBe(true)
  })

  test('holds on a connection', () => {
    expect(passes(createScenario(name, way, { faults: [], connects: true }))).toBe(true)
  })

  test('holds in guided runs', () => {
    expect(listGuidedFailures(createScenario(name, way))).toEqual([])
  })

  test('holds near a saved failure', { tags: 'slow' }, () => {
    const subject = createScenario(name, way)
    const { deliveries } = new AllowedFaults(subject)
    const search = new GuidedSearch(subject)
    const plans = runNumbers
      .map((number) => restrictPins(subject, search.recordPlan(number), deliveries))
      .sort((a, b) => (b.pins?.length ?? 0) - (a.pins?.length ?? 0))
    for (const plan of plans.slice(0, 4))
      expect(
        new RegressionSearch(subject, { seeds: 20 }).check({ plan, property }).status,
      ).not.toBe('recurs')
  })
})

describe.for(cells.filter(([, way]) => way !== 'network'))('%s, set by %s,', ([name, way]) => {
  const holds = (notes, witnessed) =>
    rows[name].holds(notes) && witnessed.every(({ sentAt, at }) => at - sentAt < ms(100))

  test.for([false, true])(
    'holds in a shrunk plan (connection: %s)',
    { tags: 'slow' },
    (connects) => {
      const buggy = createScenario(name, way, { holds, connects })
      const failures = [
        ...listGuidedFailures(buggy),
        ...runNumbers.map((seed) => simulate(buggy, { seed })),
      ]
      const plans = failures
        .filter(({ violations }) => violations.length > 0)
        .map(({ plan }) => plan)
      expect(plans.length).toBeGreaterThan(0)
      for (const plan of plans.slice(0, 2)) {
        const shrunk = shrink(buggy, plan, property)
        expect(passes(createScenario(name, way, { connects }), { plan: shrunk.plan })).toBe(true)
      }
    },
  )
})

test.for(['bandwidth', 'loss', 'corruption'])('%s holds when saved steps are followed', (name) => {
  const unlimited = createScenario(name, null, { faults: [] })
  const run = simulate(unlimited, { seed: 1 })
  const steps = createSavedSteps(unlimited, run)
  const follow = (subject) => new StepReplay(subject, run.plan, property, steps).findFailure()
  expect(follow(unlimited)).not.toBeNull()
  expect(follow(createScenario(name, 'network', { faults: [] }))).toBeNull()
})

describe.for(Object.keys(ways))('set by %s,', (way) => {
  test.for(['latency', 'bandwidth', 'order'])('%s lets guided runs find a late message', (name) => {
    const { faults } = createScenario('latency', null)
    const failures = listGuidedFailures(createScenario(name, way, { faults, holds: isOrdered }))
    expect(failures.some(({ plan }) => plan.pins?.length > 0)).toBe(true)
  })

  test.for([
    ['order', null],
    ['latency', 'hold'],
  ])('%s decides whether a systematic run may delay a datagram', ([name, expected]) => {
    const subject = createScenario(name, way, { faults: rows.order.faults })
    const call = { from: 'sender', to: 'receiver', connection: '', request: { at: ms(10) } }
    const mode = { kind: 'delay', phase: 'request', duration: ms(100) }
    const action = new ChaosModel(subject, subject.faults.at(-1)).createAction(call, mode)
    expect(action?.type ?? null).toBe(expected)
  })
})

describe('a pin', () => {
  const pin = (nth, ...arrivals) => ({ from: 'sender', to: 'receiver', nth, arrivals })
  const withPins = (subject, ...pins) => ({ ...simulate(subject, { seed: 1 }).plan, pins })
  const slow = { latency: constant(ms(200)) }

  test('is corrected only while a prescribed fault lasts', () => {
    const faults = [at(ms(15), degrade(slow, { lasts: ms(10) }))]
    const subject = createScenario('latency', null, { faults, holds: () => true })
    const plan = withPins(subject, pin(1, ms(7)), pin(2, ms(7)), pin(3, ms(7)))
    expect(keepLinkRules(subject, plan).pins).toEqual([
      pin(1, ms(7)),
      pin(3, ms(7)),
      pin(2, ms(200)),
    ])
  })

  test('may ignore a generated fault, and use one that lifts a rule', () => {
    const subject = createScenario('loss', 'links', { faults: [], holds: () => true })
    const plan = withPins(subject, pin(1, ms(7)))
    expect(breaksLinkRules(subject, plan)).toBe(true)
    const faults = [{ at: 0, fault: degrade({ ...slow, loss: percent(50) }) }]
    expect(breaksLinkRules(subject, { ...plan, faults })).toBe(false)
  })

  test('cannot skip the queue of a link that would have lost its message', () => {
    const base = createScenario('bandwidth', 'network', { faults: [] })
    const subject = { ...base, network: { ...base.network, loss: percent(50) } }
    for (const seed of runNumbers) {
      const plan = { ...withPins(subject, pin(1, 1), pin(2, 1), pin(3, 1)), seed: String(seed) }
      expect(passes(subject, { plan: keepLinkRules(subject, plan) })).toBe(true)
    }
  })

  test('of a saved failure is named if it breaks a rule', () => {
    const subject = createScenario('bandwidth', 'network')
    expect(findDisallowedFault(subject, withPins(subject, pin(1, ms(48))))).toMatch(/its link/)
    expect(findDisallowedFault(subject, withPins(subject, pin(1, ms(148))))).toBeUndefined()
  })

  test('waits for each copy that a link with a bandwidth makes', () => {
    const holds = (notes) => notes.every(({ at }, index) => at >= ms(100) * (index + 1))
    const base = createScenario('bandwidth', 'network', { faults: [], holds })
    const subject = { ...base, network: { ...base.network, duplication: percent(1) } }
    const plan = withPins(subject, pin(1, ms(120), ms(130)))
    expect(passes(subject, { plan })).toBe(false)
    expect(passes(subject, { plan: keepLinkRules(subject, plan) })).toBe(true)
  })

  test('is corrupted silently where its link does that to every message', () => {
    const subject = createScenario('corruptionIs', null, { faults: [], holds: () => true })
    const { pins } = keepLinkRules(subject, withPins(subject, pin(1, ms(7), ms(9))))
    expect(pins).toEqual([{ ...pin(1, ms(7)), damage: expect.any(Number) }])
  })
})
