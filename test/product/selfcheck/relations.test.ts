// Some relations read a report's text, or accept an undecided search. These tests fail if a new
// wording or a larger state space leaves them with nothing to check.

import { explain, verify } from 'lightcone'
import { expect, test } from 'vitest'
import { buildScenario, type Specification } from './generator/specification.ts'
import { countRunsOfPass } from './relations/campaigns.ts'
import { measureBounds } from './relations/model-checking.ts'
import { checkReport } from './relations/reports.ts'
import { findFailingRun, getPropertyName } from './relations/seeds.ts'

const counter: Specification = {
  protocol: 'counter',
  depth: 1,
  faults: ['partition'],
  features: [],
}

test('a falsified report raises the alarm of each claim', () => {
  const scenario = buildScenario(counter, 'bug')
  const report = explain(scenario, findFailingRun(scenario)!.plan, getPropertyName(scenario))
  expect([...checkReport(counter, scenario, report)]).toEqual([])
  const steps = report.overview.steps.map((step) => ({
    ...step,
    text: step.text
      .replace(/\b\d+\b/g, (number) => `${Number(number) + 1}`)
      .replace('seen', 'other'),
  }))
  const falsified = { ...report, necessary: [], overview: { ...report.overview, steps } }
  const names = new Set([...checkReport(counter, scenario, falsified)].map(({ name }) => name))
  expect([...names].sort()).toEqual([
    'a change is not printed',
    'a given value is wrong',
    'a message was sent in another step',
    'a printed change is wrong',
    'the plan needs more faults than the report says',
    'the report miscounts the needed faults',
  ])
})

test('the campaigns that are compared are long enough for a turn', () => {
  const lock: Specification = { ...counter, protocol: 'lock', faults: ['crashes'] }
  expect(countRunsOfPass(lock, true).hasTakenTurn).toBe(true)
})

test.each<Specification>([
  counter,
  { ...counter, protocol: 'lock', faults: ['crash'] },
  { ...counter, protocol: 'buffer', faults: [] },
])('verify finds and replays the bug of $protocol within the limit on states', (specification) => {
  const scenario = buildScenario(specification, 'bug')
  const { timeouts: _timeouts, ...bounds } = measureBounds(
    specification,
    scenario,
    findFailingRun(scenario)!,
  )
  expect(verify(scenario, { bounds }).violations).toMatchObject([{ replays: true }])
})
