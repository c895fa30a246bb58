import { at, crash, ms, type Plan, simulate, withParameters } from 'lightcone'
import { check, operations, plans, transferInputs } from 'lightcone/fast-check'
import { afterAll, expect, it } from 'vitest'
import bank from '../../../scenarios/sharded-bank/a-shard-joins-under-chaos.ts'
import type { Bug } from '../../../scenarios/sharded-bank/planted-bugs.ts'
import { accounts } from '../../../scenarios/sharded-bank/shard-map.ts'
import { listFaultEntries } from '../../../src/failures/trials/necessity.ts'
import { explainWithinBudget } from '../../../src/platform/runner/reports/budgeted-explanation.ts'
import { nameMessage } from '../../../src/search/guided/glue/glue-steps.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { sortByTime } from '../../../src/simulator/faults/generator.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import objectStore from './object-store.ts'

const timeout = 900_000
const command = new BuiltCommand()
afterAll(() => command.remove())

const plant = (bug: Bug) => withParameters(bank, { bug })

/** Shrinks with the default budget, and checks the result against the corrected bank. */
function expectFewFaults(bug: Bug, plan: Plan) {
  const planted = plant(bug)
  const [{ property }] = simulate(planted, { plan }).violations
  const explanation = explainWithinBudget(planted, plan, property, {})
  expect(listFaultEntries(planted, explanation.plan).length).toBeLessThanOrEqual(4)
  expect(explanation.original).toBe(plan)
  const { parameters: _, ...corrected } = explanation.plan
  expect(simulate(bank, { plan: corrected }).violations).toEqual([])
  return explanation
}

function findGuidedPlan(
  bug: Bug,
  select: (search: GuidedSearch, number: number) => Plan | undefined,
): Plan {
  const search = new GuidedSearch(plant(bug))
  for (let number = 1; number <= 300; number++) {
    const plan = select(search, number)
    if (plan !== undefined) return plan
  }
  throw new Error(`No guided run shows ${bug}.`)
}

it.each(['install-twice', 'early-ack'])(
  'run finds %s from four of five starts',
  { timeout },
  async (bug) => {
    const finds = []
    for (const first of [1, 1_001, 2_001, 3_001, 4_001]) {
      const { out } = await command.run([
        ...['run', 'sharded-bank/a-shard-joins-under-chaos', '--param', `bug=${bug}`],
        ...['--seeds', `${first}..${first + 99}`, '--jobs', '1', '--no-corpus', '--json'],
      ])
      if (out.includes('"type":"failure"')) finds.push(first)
    }
    expect(finds.length).toBeGreaterThanOrEqual(4)
  },
)

it('check finds early-ack', { timeout }, () => {
  const planted = plant('early-ack')
  const transfers = operations(transferInputs(accounts, 8), { pause: ms(400) })
  const plan = plans(planted, { operations: { u1: transfers, u2: transfers } })
  expect(() => check(planted, { seed: 1, plan, corpus: false })).toThrow(/crash gw[ABC]/)
})

it('shrinks install-twice to a few faults if its crash is one of dozens', { timeout }, () => {
  const planted = plant('install-twice')
  const plan = findGuidedPlan('install-twice', (search, number) => {
    const { until: _, ...rough } = search.recordPlan(number)
    if (rough.faults.length < 40) return undefined
    const { sent } = simulate(planted, { plan: rough, recordSent: true })
    // The mover forgets what it has installed in its next step.
    const next = sent.find(({ message }) => nameMessage(message).endsWith('forget'))
    if (next === undefined || next.at >= planted.healAt) return undefined
    const faults = sortByTime([...rough.faults, at(next.at - 1, crash('mover', { lasts: ms(1) }))])
    const fails = simulate(planted, { plan: { ...rough, faults } }).violations.length > 0
    return fails ? { ...rough, faults } : undefined
  })
  // Removals, cuts and steering try over 3,000 plans, and leave dozens of faults.
  expect(expectFewFaults('install-twice', plan).trials).toBeLessThan(1_500)
})

it.each(['install-twice', 'early-ack'] as const)(
  'adds no faults to the first guided run that shows %s',
  { timeout },
  (bug) => {
    expectFewFaults(
      bug,
      findGuidedPlan(bug, (search, number) => search.run(number).failingRun?.plan),
    )
  },
)

it.each(['prepare-twice', 'no-recovery', 'ignore-locks'] as const)(
  'the corrected bank passes the shrunk run of %s',
  { timeout },
  (bug) => {
    const planted = plant(bug)
    let run = simulate(planted, { seed: 1 })
    for (let seed = 2; run.violations.length === 0 && seed <= 100; seed++)
      run = simulate(planted, { seed })
    const { plan } = explainWithinBudget(planted, run.plan, run.violations[0].property, {})
    const { parameters: _, ...corrected } = plan
    expect(simulate(bank, { plan: corrected }).violations).toEqual([])
  },
)

it.each([
  ['an object store', objectStore, 6, 40],
  ['the bank', plant('prepare-twice'), 41, 54],
])(
  'no faults are added to %s to hide steps that its report folds',
  { timeout },
  (_, subject, seed, stepsMax) => {
    const { plan, violations } = simulate(subject, { seed })
    const explanation = explainWithinBudget(subject, plan, violations[0].property, { others: [] })
    expect(listFaultEntries(subject, explanation.plan)).toHaveLength(1)
    expect(explanation.overview.steps.length).toBeLessThanOrEqual(stepsMax)
  },
)
