import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import {
  findSourceLocation,
  findUserFrames,
  parseFrames,
} from '../../../src/simulator/kernel/stack-frames.ts'
import { parseTime } from '../../../src/simulator/kernel/time.ts'

it.each([
  ['    at run (/app/a.ts:1:2)', 'run', '/app/a.ts'],
  ['    at /my app (copy)/a.ts:1:2', '', '/my app (copy)/a.ts'],
  ['    at async run (file:///my%20app/a.ts:1:2)', 'run', '/my app/a.ts'],
  ['    at new Lock (C:\\app\\a.ts:1:2)', 'new Lock', 'C:/app/a.ts'],
  ['    at file:///C:/app/a.ts:1:2', '', 'C:/app/a.ts'],
  ['    at file://host/app/a.ts:1:2', '', '//host/app/a.ts'],
  ['    at eval (eval at run (/app/a.ts:8:9), <anonymous>:1:2)', 'eval', '<anonymous>'],
  ['run@https://example.org/a.js:1:2', 'run', 'https://example.org/a.js'],
])('parses %s', (text, functionName, path) => {
  expect(parseFrames(`Error: oops\n${text}`)).toMatchObject([
    { text, functionName, path, line: 1, column: 2, isAsync: text.includes('async') },
  ])
})

it('the source location skips built-in functions and omits folders', () => {
  expect(findSourceLocation('Error\n    at Array.push (<anonymous>)\n    at /a/b.ts:3:4')).toBe(
    'b.ts:3',
  )
  expect(findSourceLocation(undefined)).toBe(null)
})

it("the user's frames start after those of lightcone", () => {
  expect.assertions(2)
  try {
    parseTime('soon')
  } catch (error) {
    const { stack } = error as Error
    expect(findSourceLocation(stack)).not.toContain('stack-frames.test.ts')
    expect(findUserFrames(stack)[0]!.location).toContain('stack-frames.test.ts')
  }
})

it.each([
  ['/app/node_modules/beats/reconnect/index.js', 'beats/reconnect/index.js:3'],
  ['/app/node_modules/.pnpm/a@1/node_modules/@scope/a/lib/b.js', '@scope/a/lib/b.js:3'],
  ['C:\\app\\node_modules\\a\\lib\\b.js', 'a/lib/b.js:3'],
])('a location in a package has its path within the package: %s', (path, location) => {
  expect(findSourceLocation(`Error\n    at retry (${path}:3:4)`)).toBe(location)
})

it("frames in every folder of lightcone are not the user's", () => {
  const path = fileURLToPath(
    new URL('../../../src/front-ends/simulated/simulated.ts', import.meta.url),
  )
  expect(findUserFrames(`Error\n    at simulated (${path}:3:4)`)).toEqual([])
})

it('a frame in WebAssembly, such as the parser of fetch, has no source line to show', () => {
  expect(findUserFrames('Error\n    at parse (wasm://wasm/0002f80e:1:900)')).toEqual([])
})
