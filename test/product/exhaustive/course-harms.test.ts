import { simulate } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { exercises, useGrader } from '../../course/exercise-suite.ts'
import { harmCases } from '../../course/harm-cases.ts'

const grader = useGrader()

describe.each(harmCases)('%s', { timeout: 300_000 }, (name, harms, solution, expected) => {
  it('shows the harm that its starter code does', async () => {
    const exercise = exercises.find((each) => each.name === name)!
    const { verdict } = await grader.grade(exercise, exercise.start)
    expect(verdict.found).toMatch(new RegExp(`^With your code, .*${expected}`))
  })

  it('finds no harm in its solution, with any of the seeds', async () => {
    for (const { name: harm, scenario, seeds = 1 } of harms) {
      const world = scenario(await solution())
      for (let seed = 1; seed <= seeds; seed++)
        expect(simulate(world, { seed }).violations, `${harm}, seed ${seed}`).toEqual([])
    }
  })
})

it('keeps the fault without which a correct participant would be blocked too', async () => {
  const exercise = exercises.find(({ name }) => name === 'two-phase-commit/ask-the-others')!
  const source = exercise.solutions[0]!.files['index.ts']!.replace(
    'log.length === 0',
    'log.length < 0',
  )
  const { verdict } = await grader.grade(exercise, { 'index.ts': source })
  expect(verdict.found).toContain('although bob has not voted')
  expect(verdict.run!.frames!.at(-1)!.nodes.at(-1)).toMatchObject({
    id: 'bob',
    fields: { log: '[]' },
  })
})
