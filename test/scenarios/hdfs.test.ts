import { expect, test } from 'vitest'
import chaotic from '../../scenarios/hdfs/files-under-chaos.ts'
import { simulate } from '../../src/index.ts'
import { cases } from '../cases.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('hdfs', { 'files-under-chaos': cases(500, 4), 'swarm-test': 12 })

test('a deposed Active that resumes is not asked to commit a block of its successor (seed 5745)', () => {
  expect(simulate(chaotic, { seed: 5_745 }).violations).toEqual([])
})
