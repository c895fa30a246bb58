// The notices of real processes, with the built package.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { builtPackage } from '../front-ends/cli/built-package.ts'
import { VitestProject } from './corpus/vitest-project.ts'

/** After `speedUp()`, each read of the notice's clock advances it by half a second. */
const clock = `import { performance } from 'node:perf_hooks'
let [now, stepMs] = [0, 0]
Object.defineProperty(performance.nodeTiming, 'duration', { get: () => (now += stepMs) })
export const speedUp = (isFast = true) => { stepMs = isFast ? 500 : 0 }`

const scenario = `import { noCrash, scenario } from 'lightcone'
import { program } from 'lightcone/host'
import { speedUp } from './clock.mjs'
speedUp()
export default scenario({ title: 'polls', nodes: { n1: program('./poller.cjs') }, holds: [noCrash], until: 300_000 })`

const inlineTest = (options: string, isSlow: string) => `import { speedUp } from './clock.mjs'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
let runs = 0
const poller = program('./poller.cjs')
export default () => simulated({ title: 'polls', corpus: false, ${options} }, async (sim) => {
  speedUp(${isSlow})
  sim.node('n1', poller)
  await sim.sleep(300_000)
})`

const notice = /'polls', .* is at .*\n.*\n {4}2 × timer \(within n1\), started at poller\.cjs:2\n/

function createProject(files: Record<string, string>): VitestProject {
  const project = new VitestProject()
  onTestFinished(() => project.remove())
  project.link('node_modules/fast-check', 'node_modules/fast-check')
  const common = {
    'clock.mjs': clock,
    'poller.cjs': '\nconst poll = () => setTimeout(poll, 1)\npoll()',
    'polls.mjs': scenario,
  }
  for (const [path, text] of Object.entries({ ...common, ...files })) project.write(path, text)
  return project
}

const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--globals']
const inlineTestFile = "import run from './inline.mjs'\ntest('polls', run)"

describe('the notice of a slow run', { tags: 'slow' }, () => {
  // The body's first call only discovers its program.
  it.each([
    ['the first run', '++runs === 2'],
    ['the repetition that looks for saved references to clocks', '++runs === 3'],
  ])('is printed under node in %s, which passes', (_, isSlow) => {
    const project = createProject({
      'inline.mjs': inlineTest('seed: 1', isSlow),
      'main.mjs': "import run from './inline.mjs'\nawait run()",
    })
    expect(project.runNode(['main.mjs'])).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(notice),
    })
  })

  it.each(['forks', 'threads'])("is printed in vitest's pool of %s", (pool) => {
    const project = createProject({
      'inline.mjs': inlineTest('seed: 1', 'true'),
      'a.test.mjs': inlineTestFile,
    })
    expect(project.runNode([...vitest, `--pool=${pool}`])).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(notice),
    })
  })

  it('is printed by a job, whose other output is discarded', { tags: 'posix' }, () => {
    const isJob = "Symbol.for('lightcone.jobChannel') in globalThis"
    const project = createProject({
      'inline.mjs': inlineTest('seeds: 1e9, jobs: 2', isJob),
      'a.test.mjs': `import os from 'node:os'\nos.availableParallelism = () => 2\n${inlineTestFile}`,
    })
    return expect(readUntil(project, vitest, notice)).resolves.toMatch(notice)
  })

  it.each([
    [
      'toUphold',
      "import 'lightcone/vitest'",
      'expect(polls).toUphold({ seeds: 1, corpus: false })',
    ],
    [
      'check',
      "import { check } from 'lightcone/fast-check'",
      'check(polls, { runs: 1, corpus: false })',
    ],
  ])('is printed by %s', (_, imports, call) => {
    const project = createProject({
      'a.test.mjs': `${imports}\nimport polls from './polls.mjs'\ntest('polls', () => ${call})`,
    })
    expect(project.runNode(vitest)).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(notice),
    })
  })

  it.each([
    ['run', '--seeds', '1', '--no-corpus', '--json'],
    ['replay', '--seed', '1'],
  ])('is printed by the command %s, on stderr alone', (command, ...flags) => {
    const cli = resolve(builtPackage(), 'dist/cli/main.js')
    const { status, stdout, stderr } = createProject({}).runNode([
      cli,
      command,
      'polls.mjs',
      ...flags,
    ])
    expect(stderr).toMatch(notice)
    expect(stdout).not.toContain('of real time')
    expect(status).toBe(0)
  })

  it('is not printed under a debugger, whose pauses look the same', () => {
    const project = createProject({
      'inline.mjs': inlineTest('seed: 1', 'true'),
      'main.mjs': "import run from './inline.mjs'\nawait run()",
    })
    const { status, stderr } = project.runNode(['--inspect=127.0.0.1:0', 'main.mjs'])
    expect(stderr).not.toContain('of real time')
    expect(status).toBe(0)
  })
})

describe("the early notice of a suite's failure", { tags: 'slow' }, () => {
  function readEarlyNotice(problem: string, adapter: string, options = ''): string {
    const project = createProject({
      'main.mjs': `import { checkConformance } from 'lightcone/inline'
await checkConformance('${problem}', ${adapter}, { seeds: 1, corpus: false, budget: 0, ${options} }).catch(() => {})`,
    })
    return project.runNode(['main.mjs']).stderr
  }

  it('has the missing item', () => {
    const adapter =
      '{ start: () => [], submit: (list, item) => list.push(item), read: (list) => list }'
    expect(readEarlyNotice('sync', adapter)).toMatch(
      /is violated\.\n {2}n\d lacks \w+, which was acknowledged\.\n {2}This is the run before shrinking/,
    )
  })

  it('has the contradicting requests, without the credential of a field', () => {
    const adapter = `{
      start: () => ({ password: 'opensesame', reads: 0, entries: new Map() }),
      put(store, key, value) { store.entries.set(key, value) },
      get: (store, key) => (++store.reads > 3 ? store.password : store.entries.get(key) ?? null),
    }`
    const notice = readEarlyNotice('key-value', adapter, 'servers: [1]')
    expect(notice).toMatch(/get.*<secret \w+>/)
    expect(notice).not.toContain('opensesame')
  })

  it('hides a credential that only a variable names', () => {
    const adapter = `{
      start() {
        const password = 'opensesame'
        return { read: () => Promise.reject(new Error(password + ' is wrong')) }
      },
      submit() {},
      read: (replica) => replica.read(),
    }`
    expect(readEarlyNotice('sync', adapter)).toMatch(/<secret \w+> is wrong/)
  })
})

it('prints an early notice at once in a thread that stays busy', { tags: 'slow' }, () => {
  const project = createProject({
    'main.mjs': "import { Worker } from 'node:worker_threads'\nnew Worker('./thread.mjs')",
    'thread.mjs': `import { simulated } from 'lightcone/inline'
for (const line of ['a\\n', 'b\\n']) process.stderr.write(line)
const fail = () => { throw new Error('no stock') }
simulated({ title: 'orders', seed: 1, corpus: false }, fail).catch(() => process.kill(process.pid, 'SIGKILL'))`,
  })
  expect(project.runNode(['main.mjs']).stderr).toContain("'orders' fails: Error: no stock")
})

/** Starts a process that never ends, and returns its stderr once that matches. */
async function readUntil(
  { folder }: VitestProject,
  args: string[],
  pattern: RegExp,
): Promise<string> {
  const child = spawn(process.execPath, args, { cwd: folder, detached: true })
  const exit = once(child, 'exit')
  onTestFinished(async () => {
    process.kill(-child.pid!, 'SIGKILL')
    await exit
  })
  let text = ''
  for await (const chunk of child.stderr) {
    text += chunk
    if (pattern.test(text)) break
  }
  return text
}
