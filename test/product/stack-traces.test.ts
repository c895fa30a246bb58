import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { assert } from '../../src/simulator/kernel/errors.ts'

test('the stack trace of a failing test has the lines of the TypeScript sources', () => {
  const lines = readFileSync('src/simulator/kernel/errors.ts', 'utf8').split('\n')
  const start = lines.findIndex((line) => line.startsWith('export function assert('))
  const throwing = lines.findIndex((line, index) => index > start && line.includes('throw'))
  expect(() => assert(false, 'planted')).toThrow(
    expect.objectContaining({ stack: expect.stringContaining(`errors.ts:${throwing + 1}:`) }),
  )
})
