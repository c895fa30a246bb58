import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { locateFailure, readFailure } from '../../../src/platform/corpus/corpus.ts'
import lock from '../../released/lock.ts'

const storedFiles = readdirSync('test/released', { recursive: true, encoding: 'utf8' })
  .map((name) => join('test/released', name).replaceAll('\\', '/'))
  .filter((path) => /(?:corpus|__failures__)\/.*\.json$/.test(path))
  .filter((path) => 'message' in JSON.parse(readFileSync(path, 'utf8')))

const findStored = (part: string) => readFailure(storedFiles.find((path) => path.includes(part))!)

it('a stored file with a message gets its digest, and is found under its own name', () => {
  expect(storedFiles.length).toBeGreaterThan(50)
  for (const path of storedFiles) {
    const failure = readFailure(path)
    expect(failure).not.toHaveProperty('message')
    expect(failure.messageDigest).toMatch(/^[\da-f]+$/)
    const corpus = failure.scenario.split('/').reduce((folder) => dirname(folder), dirname(path))
    expect(locateFailure(corpus, failure)).toBe(path)
  }
})

it('a new record of the same run has the digest of the stored message', () => {
  const stored = findStored('059eb116a/corpus/lock')
  const source = { engine: stored.engine, scenario: stored.scenario }
  expect(createFailureRecord(lock, stored.plan, stored.property, source).messageDigest).toBe(
    stored.messageDigest,
  )
})

it('only the failure of an endless loop is marked as one', () => {
  expect(findStored('an-endless-loop').isEndlessLoop).toBe(true)
  expect(findStored('a-dense-run').isEndlessLoop).toBeUndefined()
})

it("the failure of a suite keeps the name of the suite's property", () => {
  expect(findStored('an-interrupted-change')).toMatchObject({
    property: 'no-crash',
    suiteProperty: 'linearizability',
  })
})
