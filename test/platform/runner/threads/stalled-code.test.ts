import { execFile } from 'node:child_process'
import { SourceMap } from 'node:module'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { callProbe } from '../../../../src/platform/runner/threads/probe-call.ts'
import { describeStalledFrames } from '../../../../src/platform/runner/threads/stalled-code.ts'
import { writeTempFile } from '../../../real-code/programs/inline-programs.ts'

const probeCount = 30

/** Its interval keeps the thread alive while it waits for a response. */
const prober = `setInterval(() => {}, 1000)
async function probe() {
  for (let count = 0; count < ${probeCount}; count++) {
    const session = new (require('node:inspector').Session)()
    session.connectToMainThread()
    await (${callProbe})(session, 0)
    await require('node:timers/promises').setTimeout(10)
  }
}
probe()`

/** Repeats a statement in a new process, and returns what the probes say. Rejects after a crash. */
async function probeLoop(statement: string, setup: string, flags: string[] = []) {
  const source = `function work() { ${statement} }
import { Worker } from 'node:worker_threads'
import { captureStalledFrames, registerProbe } from '${pathToFileURL('src/platform/runner/threads/stalled-code.ts')}'
const stacks = []
registerProbe(() => { stacks.push(captureStalledFrames()) })
${setup}
new Worker(${JSON.stringify(prober)}, { eval: true, execArgv: [] }).unref()
while (stacks.length < ${probeCount}) work()
console.log(JSON.stringify(stacks))`
  const hooks = `--import=${pathToFileURL('config/register-source-hooks.mjs')}`
  const args = [...flags, hooks, writeTempFile(source, 'loop.mjs')]
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 100_000 })
  return JSON.parse(stdout).map((frames) => describeStalledFrames(frames, SourceMap))
}

describe('a probe that interrupts a regular expression', { tags: 'slow' }, () => {
  test.each([
    'pattern.test(text)',
    'pattern.exec(text)',
    'text.match(pattern)',
    'text.match(pattern.source)',
    'text.matchAll(pattern).next()',
    "text.replace(pattern, '')",
    "text.replaceAll(pattern, () => '')",
    'text.search(pattern)',
    'text.split(pattern)',
    'derived.exec(text)',
    "text.replace(derived, '')",
    "process.getBuiltinModule('node:assert').doesNotMatch(text, pattern)",
    'Error.captureStackTrace = () => process.exit(1); pattern.exec(text)',
    'Error.prepareStackTrace = () => pattern.exec(text); new Error().stack',
  ])('names the caller of %s, whose backtracking stack has grown', async (statement) => {
    const setup = `const pattern = /^(?:a|b|ab )*c/g, text = 'ab'.repeat(100_000)
const derived = new (class Derived extends RegExp {})(pattern)`
    expect(await probeLoop(statement, setup, ['--max-opt=1'])).toContainEqual(
      expect.stringMatching(/^ It is at loop\.mjs:1, from loop\.mjs:\d+/),
    )
  })

  test.each([
    ['far into a text', '/y/.test(text)'],
    ['whose backtracking stack has grown', '/^(?:x|y|xy )*$/.exec(text)'],
  ])('lets an optimized test go on, after a match %s', async (_, match) => {
    const statement = `${match}; for (let i = 0; i < 1000; i++) /(?:a|b|ab )*c/.test('abababab')`
    const setup = "const text = 'x'.repeat(3000) + 'y'; for (let i = 0; i < 200; i++) work()"
    expect(await probeLoop(statement, setup)).toContainEqual(
      expect.stringMatching(/^ It is at loop\.mjs:1, from loop\.mjs:\d+\.$/),
    )
  })
})
