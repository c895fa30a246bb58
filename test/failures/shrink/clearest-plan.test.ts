import {
  at,
  chaos,
  cluster,
  crash,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { raft, raftInvariants } from 'lightcone/raft'
import { describe, expect, it } from 'vitest'
import wrongMatchIndex from '../../../scenarios/raft/bugs/match-index-from-last-request.ts'
import noSessions from '../../../scenarios/raft/bugs/no-sessions.ts'
import { selectClearest } from '../../../src/failures/shrink/clearest-plan.ts'
import { explainWithinBudget } from '../../../src/platform/runner/reports/budgeted-explanation.ts'
import { countedBoots, failingAfter } from './counted-boots.ts'

function createResult(steps: number, faultCount: number, pins: number, events = steps) {
  const faults = Array.from({ length: faultCount }, (_, index) => at(index, crash('n')))
  return { steps, plan: { ...failingAfter(0), faults }, run: { events }, after: { pins } }
}

const select = (results, countSteps = ({ steps }) => steps, stop = () => false) =>
  selectClearest(countedBoots, results, countSteps, stop)

it.each([
  ['pins that save a few steps do not pay', createResult(52, 1, 39), false],
  ['pins that save a third of the steps do not pay', createResult(40, 1, 39), false],
  ['pins that save over a third of the steps pay', createResult(39, 1, 39), true],
  ['faults that save less than three steps each do not pay', createResult(50, 5, 0), false],
  ['faults that save more pay', createResult(40, 5, 0), true],
  ['a shorter run does not pay if its report is no shorter', createResult(60, 1, 9, 10), false],
])('%s', (_, steered, pays) => {
  const plain = createResult(60, 1, 0)
  expect(select([steered, plain])).toBe(pays ? steered : plain)
})

it('pins pay if they save a fault', () => {
  const steered = createResult(60, 1, 9, 70)
  expect(select([steered, createResult(60, 2, 0)])).toBe(steered)
})

it('no report is made to choose a plan that is worse in no respect', () => {
  const smaller = createResult(50, 1, 0)
  expect(select([createResult(60, 1, 0), smaller], () => expect.unreachable())).toBe(smaller)
})

it.each([0, 1, 2])('the shortest run wins if the budget ends with report %i', (reportsMax) => {
  const [plain, steered] = [createResult(60, 1, 0), createResult(52, 1, 39)]
  let reports = 0
  const countSteps = ({ steps }) => {
    reports++
    return steps
  }
  expect(select([plain, steered], countSteps, () => reports >= reportsMax)).toBe(steered)
})

describe('the report of a Raft failure', { tags: 'slow' }, () => {
  function explainSeed(subject: Scenario, seed: number) {
    const { plan, violations } = simulate(subject, { seed })
    return explainWithinBudget(subject, plan, violations[0].property, { others: [] })
  }

  it('has only the loss that its bug needs, if further losses save a few steps', () => {
    const { after, overview } = explainSeed(noSessions, 6)
    expect(after).toMatchObject({ faults: 0, pins: 1 })
    expect(overview.steps.length).toBeLessThanOrEqual(40)
  })

  it('has further losses if they save most of its steps', () => {
    expect(explainSeed(wrongMatchIndex, 1).overview.steps.length).toBeLessThanOrEqual(16)
  })

  it('leaves out the polling of a client, although a pin counts its messages', () => {
    const client = logClient({ servers: ['n1', 'n2', 'n3'] })
    const store = scenario({
      title: 'Raft under random faults',
      nodes: { ...cluster(3, raft({ bug: 'no-sessions' })), client },
      faults: [chaos()],
      until: seconds(5),
      holds: [...raftInvariants, linearizable(keyValueModel())],
    })
    const operations = [
      { after: ms(45), input: { f: 'append', key: 'k1', value: 'client.1' } },
      { after: 0, input: { f: 'read', key: 'k1' } },
    ]
    const duplicate = { from: 'client', to: 'n3', nth: 5, arrivals: [500, 700] }
    const polling = {
      seed: 'game 16',
      faults: [],
      conditions: [],
      operations: { client: operations },
      network: { latency: ms(4), pins: [duplicate] },
      until: ms(300),
    }
    const { plan, overview } = explainWithinBudget(store, polling, 'linearizability', {})
    expect(plan.network.pins).toEqual([{ ...duplicate, nth: 2 }])
    expect(overview.steps.length).toBeLessThanOrEqual(35)
  })
})
