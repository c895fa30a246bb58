import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { omitInternalFrames } from '../../../../src/real-code/inline/globals/output.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'
import { runOnce } from '../run-once.ts'

// In a worker process of vitest these streams are pipes, and so instances of `Socket`.
test.for(['stdout', 'stderr'] as const)(
  'a write to a piped %s is output, and not the use of a real client',
  async (name) => {
    const [run] = await runOnce(async () => {
      const error = await new Promise((resolve) => process[name].write('ready\n', resolve))
      expect(error).toBeUndefined()
    })
    expect(run.verdict).toBe('passed')
  },
)

test('a failure prints only the frames of the user, and cuts long lines', { tags: 'slow' }, () => {
  const entry = pathToFileURL(join(builtPackage(), 'dist/entries/inline.js'))
  const script = 'test/real-code/inline/globals/output.mjs'
  const { stdout } = spawnSync(process.execPath, [script, entry.href], { encoding: 'utf8' })
  const [short, full] = stdout.split('Now in full.')
  expect(short).toMatch(/ x{500}… .*full: true.*\nend/)
  expect(full).toMatch(/ x{600}\nend/)
  const frames = full.match(/ at .*?(?=\\n|$)/gm)!
  expect(frames).toEqual(Array(2).fill(expect.stringContaining('output.mjs')))
  expect(full).toContain("{\n  code: 'E'\n}")
  expect(JSON.parse(full.match(/\{".*/)![0]).stack).toContain('Error: lost')
})

const userStack =
  "Error: can't connect to the database of the orders\n    at save (/app/orders/store.js:1:2)"
const internalFrame = '\n    at runNextTicks (node:internal/process/task_queues:60:5)'

test.for<[string, (stack: string) => string]>([
  ['a field', (stack) => inspect({ stack })],
  ['a list of lines', (stack) => JSON.stringify(stack.split('\n'))],
  ['JSON within JSON', (stack) => JSON.stringify(JSON.stringify({ stack }))],
  ['an error in a list', (stack) => inspect([Object.assign(new Error(), { stack }), 1])],
])('a stack that is logged as %s keeps only the frames of the user', ([, format]) => {
  expect(omitInternalFrames(format(userStack + internalFrame.repeat(2)))).toBe(format(userStack))
})

test('a stack that console.log cuts keeps no part of an internal frame', () => {
  const text = omitInternalFrames(inspect({ stack: userStack + internalFrame.repeat(200) }))
  expect(text).toMatch(/store.js:1:2\)'\.\.\. \d+ more characters\n\}$/)
})
