import { simulate } from 'lightcone'
import { expect, it } from 'vitest'
import mapReduce from '../../../scenarios/mapreduce/swarm-test.ts'
import spark from '../../../scenarios/spark/swarm-test.ts'

it.each([
  ['MapReduce', mapReduce],
  ['Spark', spark],
])('random %s jobs on random clusters give the single-machine result', (_, swarmTest) => {
  for (let seed = 1; seed <= 400; seed++)
    expect(simulate(swarmTest, { seed }), `seed ${seed}`).toMatchObject({
      verdict: 'passed',
      violations: [],
    })
})
