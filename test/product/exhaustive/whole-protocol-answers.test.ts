// The starter files of earlier releases were whole protocols, where today's hold one role. Answers
// that students wrote in those files must still pass.
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { ENTRY_FILE } from '../../../src/front-ends/learn/answers/answer-expression.ts'
import { exercises, useGrader } from '../../course/exercise-suite.ts'

const grader = useGrader()

it.each([
  'two-phase-commit/all-or-nothing',
  'two-phase-commit/after-the-crash',
  'two-phase-commit/ask-the-others',
  'paxos/a-promise',
  'paxos/what-was-accepted',
  'raft/one-vote-a-term',
  'raft/a-vote-is-a-promise',
  'raft/a-majority',
  'raft/the-better-log',
  'raft/logs-that-match',
  'raft/what-is-there-already',
  'ring/where-a-key-lives',
  'ring/an-older-write',
])('%s passes the whole protocol', { timeout: 120_000 }, async (name) => {
  const exercise = exercises.find((candidate) => candidate.name === name)!
  const edition = readFileSync(`course/editions/${name.split('/')[0]}.ts`, 'utf8')
  const { verdict } = await grader.grade(exercise, { [ENTRY_FILE]: edition }, { effort: 0 })
  expect(verdict).toMatchObject({ passed: true })
})
