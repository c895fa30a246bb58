import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { builtPackage } from '../cli/built-package.ts'
import { writeProject } from '../programs/inline-programs.ts'

/** Uses no processor time. */
const loop = 'for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)'

/** Runs a test that never ends, and returns the first text on its standard error. */
async function readNotice(cwd: string, file: string): Promise<string> {
  const child = spawn(process.execPath, [file], { cwd })
  onTestFinished(() => {
    child.kill('SIGKILL')
  })
  return String(await once(child.stderr, 'data'))
}

let entries: URL

beforeAll(() => {
  entries = pathToFileURL(join(builtPackage(), 'dist/entries'))
})

test('a synchronous loop is reported with its run and line', { tags: 'slow' }, async () => {
  const createTest = (node: string) => `import { simulated } from '${entries}/inline.js'
import { program } from '${entries}/host.js'
const spin = () => setTimeout(() => { ${loop} }, 5)
await simulated({ title: 'Spins', seed: 7, corpus: false }, async (sim) => {
  sim.node('worker', ${node})
  await sim.sleep(1e6)
})`
  const folder = writeProject({
    'async.mjs': createTest('spin'),
    'program.mjs': createTest("program('./worker.js')"),
    'worker.js': `\nsetTimeout(() => { ${loop} }, 5)`,
    'thread.mjs': "import { Worker } from 'node:worker_threads'\nnew Worker('./async.mjs')",
  })
  const notice = (line: string) =>
    expect.stringMatching(`'Spins', the run of seed 7, at .* no progress .* It is at ${line}\\b`)
  const files = ['async.mjs', 'program.mjs', 'thread.mjs']
  expect(await Promise.all(files.map((file) => readNotice(folder, file)))).toEqual([
    notice('async.mjs:3'),
    notice('worker.js:2'),
    notice('async.mjs:3'),
  ])
})
