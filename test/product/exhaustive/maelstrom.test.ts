import { expect, it } from 'vitest'
import { simulate } from '../../../src/engine.ts'
import { createScenario, solutions } from '../../real-code/programs/solutions.ts'

it.each(solutions)(
  'a correct program satisfies $workload under 200 seeds of faults',
  (solution) => {
    const world = createScenario(solution)
    for (let seed = 1; seed <= 200; seed++)
      expect(simulate(world, { seed }).violations, `seed ${seed}`).toEqual([])
  },
)
