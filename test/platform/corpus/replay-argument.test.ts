import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { at, crash, ms, planOf } from 'lightcone'
import { beforeEach, expect, it } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { readFailure } from '../../../src/platform/corpus/corpus.ts'
import { createReplayArgument } from '../../../src/platform/corpus/replay-argument.ts'
import { encodeToken, parseToken } from '../../../src/platform/corpus/token.ts'
import lock from '../../front-ends/testing/lock-server.ts'

function createToken(crashCount: number): string {
  const faults = Array.from({ length: crashCount }, (_, index) =>
    at(ms(80 + 500 * index), crash('server', { lasts: ms(2) })),
  )
  const origin = { engine: '1.0.0', scenario: 'lock' }
  return encodeToken(
    createFailureRecord(lock, { ...planOf(lock, 1), faults }, 'mutual exclusion', origin),
  )
}

let project: string

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'lightcone-'))
  return () => rmSync(project, { recursive: true })
})

it('a short token is printed, and needs no file', () => {
  expect(createReplayArgument(createToken(1), project)).toBe(createToken(1))
  expect(readdirSync(project)).toEqual([])
})

it('each long token gets a file with its contents', () => {
  mkdirSync(join(project, 'node_modules'))
  const tokens = [20, 21].map(createToken)
  expect(
    tokens.map((token) => createReplayArgument(token, project)).map((path) => readFailure(path)),
  ).toEqual(tokens.map(parseToken))
})

it('a project without node_modules does not get one', () => {
  const path = createReplayArgument(createToken(20), project)
  expect(readFailure(path).plan.faults).toHaveLength(20)
  expect(readdirSync(project)).toEqual([])
  rmSync(dirname(path), { recursive: true })
})

it('a long token is printed if its file cannot be written', () => {
  writeFileSync(join(project, 'node_modules'), '')
  expect(createReplayArgument(createToken(20), project)).toBe(createToken(20))
})
