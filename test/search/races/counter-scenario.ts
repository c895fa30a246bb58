import {
  always,
  defineNode,
  defineProgram,
  ms,
  type Scenario,
  scenario,
  seconds,
} from '../../../src/engine.ts'
import { RaceSearch } from '../../../src/search/races/race-search.ts'
import { createRunOptions } from '../../../src/search/runs/run-sequence.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import type { Run } from '../../../src/simulator/simulation/simulation.ts'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  on: {
    get: ({ count }, _message, ctx) => ctx.reply({ type: 'count', count }),
    add: (state, _message, ctx) => ctx.reply({ type: 'count', count: ++state.count }),
  },
})

const user = defineProgram('user', {
  client: true,
  initial: () => ({}),
  *run(_state, ctx) {
    for (const key of ['a', 'b', 'a', undefined]) {
      for (const type of ['get', 'add'])
        yield* ctx.call('db', { type, ...(key && { key }) }, ms(200))
      yield* ctx.call('log', { type: 'add' }, ms(200))
    }
  },
})

/** A correct system in which most orders give other results. */
export const createCounters = (...faults: Scenario['faults']): Scenario =>
  scenario({
    title: 'Counters',
    nodes: { db: counter(), log: counter(), alice: user(), bob: user() },
    faults,
    until: seconds(20),
    holds: [
      always('no call counts twice', counter, (states) => states.every(({ count }) => count <= 8)),
    ],
  })

export function listRaceRuns(subject: Scenario, count: number): Run[] {
  const search = new RaceSearch(subject, 1)
  return Array.from({ length: count }, () =>
    search.runNext((plan) => simulate(subject, createRunOptions(plan))),
  )
}
