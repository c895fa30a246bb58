import { simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { randomMapReduce, randomSpark } from '../systems/batch/random-worlds.ts'

it.each([
  ['MapReduce', randomMapReduce],
  ['Spark', randomSpark],
])('random %s jobs on random clusters give the single-machine result', (_, createScenario) => {
  for (let seed = 1; seed <= 400; seed++)
    expect(simulate(createScenario(seed), { seed }), `seed ${seed}`).toMatchObject({
      verdict: 'passed',
      violations: [],
    })
})
