import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { writeProject } from '../../real-code/programs/inline-programs.ts'
import { builtPackage } from '../cli/built-package.ts'
import { runSlowTest, slowWork } from './slow-event.ts'

/** Uses no processor time. */
const loop = 'for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)'

/** Five lines that a compiler removes. */
const types = 'interface Unused {\n  a: 1\n  b: 2\n}\n\n'

/** Runs a test that never ends, and returns the first text on its standard error. */
async function readNotice(cwd: string, ...args: string[]): Promise<string> {
  const child = spawn(process.execPath, args, { cwd })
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
    'worker.js': `Error.prepareStackTrace = () => process.exit(1)\nsetTimeout(() => { ${loop} }, 5)`,
    'thread.mjs': "import { Worker } from 'node:worker_threads'\nnew Worker('./async.mjs')",
  })
  const notice = (line: string) =>
    expect.stringMatching(`'Spins', seed 7, at .* no progress .* It is at ${line}\\b`)
  const files = ['async.mjs', 'program.mjs', 'thread.mjs']
  expect(await Promise.all(files.map((file) => readNotice(folder, file)))).toEqual([
    notice('async.mjs:3'),
    notice('worker.js:2'),
    notice('async.mjs:3'),
  ])
})

test('a failure is saved and announced before shrinking makes a handler loop', {
  tags: 'slow',
}, async () => {
  const folder = writeProject({
    'test.mjs': `import { always, defineNode, ms, scenario } from '${entries}/../lightcone.js'
import { check } from '${entries}/../front-ends/testing/fast-check.js'
const server = defineNode('server', {
  initial: () => ({ isReady: false, isDone: false }),
  on: {
    setup(state) { state.isReady = true },
    work(state) { if (!state.isReady) ${loop}; state.isDone = true },
  },
})
const client = defineNode('client', {
  initial: () => ({}),
  boot(_, ctx) { ctx.send('server', { type: 'setup' }); ctx.after(ms(500), 'work') },
  timeout: { work: (_, ctx) => ctx.send('server', { type: 'work' }) },
})
const holds = [always('idle', server, ([{ isDone }]) => !isDone)]
const nodes = { client: client(), server: server() }
check(scenario({ title: 'Spins', nodes, until: ms(900), holds }), { save: true, file: 'spins' })`,
  })
  expect(await readNotice(folder, 'test.mjs')).toMatch(/idle is violated.*stored in corpus/s)
  expect(readCorpus(join(folder, 'corpus')).saved).toHaveLength(1)
})

test('a stall in a regular expression is reported without running one', {
  tags: 'slow',
}, async () => {
  const folder = writeProject({
    'my test.mjs': `import { simulated } from '${entries}/inline.js'
const { exec } = RegExp.prototype
async function backtrack(sim) {
  await sim.sleep(1)
  RegExp.prototype.exec = () => process._rawDebug('The probe has run a regular expression.')
  exec.call(/^(a+)+b/, 'a'.repeat(100))
}
await simulated({ seed: 'rough run 2 of replace-all', corpus: false }, async (sim) => { await backtrack(sim) })`,
  })
  expect(await readNotice(folder, 'my test.mjs')).toMatch(
    /^lightcone: .*', rough run 2 of replace-all, .* It is at my test\.mjs:6, from my test\.mjs:8\. /,
  )
})

test("a stall in a program's regular expression names the TypeScript line", {
  tags: 'slow',
}, async () => {
  const folder = writeProject({
    'test.mjs': `import { simulated } from '${entries}/inline.js'
import { program } from '${entries}/host.js'
await simulated({ seed: 7, corpus: false }, async (sim) => {
  sim.node('worker', program('./my worker.ts'))
  await sim.sleep(1e6)
})`,
    'my worker.ts': `${types}setTimeout(() => /^(a+)+b/.exec('a'.repeat(100)), 5)`,
  })
  expect(await readNotice(folder, 'test.mjs')).toContain(' It is at my worker.ts:6. ')
})

test('under vitest, a stall names the TypeScript lines', { tags: 'slow' }, async () => {
  const folder = writeProject({
    'work.ts': `${types}export function work(): void { ${slowWork} }`,
    'slow.test.ts': `${types}import { simulated } from '${entries}/inline.js'
import { work } from './work.ts'
test('slow', () => simulated({ seed: 7, corpus: false }, async () => { work() }))`,
  })
  const args = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--globals', '--testTimeout=0']
  const { output } = await runSlowTest(folder, args)
  expect(output).toMatch(/ It is at work\.ts:6, from slow\.test\.ts:8\. /)
})

test("with Node's source maps, a stall names the test's line, or says that it cannot", {
  tags: 'slow',
}, async () => {
  // Maps the third line to the eleventh.
  const map = btoa(JSON.stringify({ version: 3, sources: ['a'], names: [], mappings: ';;AAUA' }))
  const comment = `//# sourceMappingURL=data:application/json;base64,${map}`
  const folder = writeProject({
    'work.cts': `exports.work = function work() { ${loop} }`,
    'test.mjs': `import { simulated } from '${entries}/inline.js'; import { createRequire } from 'node:module'
const { work } = createRequire(import.meta.url)('./work.cts')
await simulated({ seed: 7, corpus: false }, async () => { work() })
${comment}`,
  })
  expect(await readNotice(folder, '--enable-source-maps', '--no-warnings', 'test.mjs')).toContain(
    ' It is at work.cts:1 in work, from test.mjs:11 (without source maps',
  )
})

test('a slow event passes under the setup file, with one notice', { tags: 'slow' }, async () => {
  const hermetic = `${entries}/../front-ends/simulated/hermetic.js`
  const inline = `import { simulated } from '${entries}/inline.js'
test('slow', () => simulated({ seed: 7, corpus: false }, async () => { ${slowWork} }))`
  const handler = `import { defineNode, noCrash, scenario } from '${entries}/../lightcone.js'
const n1 = defineNode('slow', { initial: () => ({}), boot() { ${slowWork} }, on: {} })()
test('slow', () => expect(scenario({ title: 'slow', nodes: { n1 }, holds: [noCrash], until: 1 })).toUphold({ seeds: 1, corpus: false }))
import '${entries}/../front-ends/testing/vitest.js'`
  const run = (source: string, ...args: string[]) => {
    const config = { globals: true, setupFiles: [fileURLToPath(hermetic)], testTimeout: 0 }
    const folder = writeProject({
      'slow.test.mjs': source,
      'vitest.config.mjs': `export default { test: ${JSON.stringify(config)} }`,
    })
    return runSlowTest(folder, args)
  }
  const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run']
  const results = await Promise.all([
    run(inline, ...vitest, '--pool=forks'),
    run(inline, ...vitest, '--pool=threads'),
    run(handler, ...vitest),
    run(`${inline}\nimport { test } from 'node:test'`, '--import', hermetic, '--test'),
  ])
  for (const { code, output } of results) {
    expect(code, output).toBe(0)
    expect(output.match(/no progress .* It is at slow\.test\.mjs:2\b/g), output).toHaveLength(1)
  }
})
