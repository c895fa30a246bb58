// Scenarios that were written for the main thread, under each command that runs them in a worker.

import { afterAll, describe, expect, test } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { BackgroundCommand } from '../../../front-ends/cli/started-command.ts'
import { inTerminal } from '../../../front-ends/cli/terminal.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

/** A scenario that passes if `isRight` is true in a handler. `top` runs as its file is loaded. */
function writeScenario(top: string, isRight: string): void {
  command.write(
    'probe.ts',
    `import { createWriteStream, readFileSync, writeSync } from 'node:fs'
import { argv, chdir } from 'node:process'
import { isMainThread } from 'node:worker_threads'
import { always, defineNode, scenario } from 'lightcone'
const folder = ${JSON.stringify(command.folder)}
${top}
const probe = defineNode('probe', {
  initial: () => ({ isRight: true }),
  boot(state) { state.isRight = ${isRight} },
})
const holds = [always('right', probe, ([{ isRight }]) => isRight)]
export default scenario({ title: 'A probe', nodes: { n1: probe() }, until: 1, holds, verify: {} })`,
  )
}

const run = (line: string) => command.runInNewProcess(line.split(' '), { env: { TZ: 'UTC' } })

const commandLines = [
  'run probe.ts --seeds 3 --no-corpus',
  'run probe.ts --seeds 4 --no-corpus --jobs 2',
  'replay probe.ts --seed 1',
  'replay probe.ts --seed 1 --at 1us --inject {"type":"crash","node":"n1"}',
  'explain probe.ts --seed 1 --no-corpus',
  'verify probe.ts --jobs 2',
  'diff probe.ts 1 2',
]

const notice = /^Note: probe runs on the main thread/gm
const isInTokyo = 'new Date(0).getHours() === 9'
const inTokyo = `function inTokyo(read) {
  process.env.TZ = 'Asia/Tokyo'
  try { return read() } finally { process.env.TZ = 'UTC' }
}`
const enterData = "try { chdir(folder + '/data') } catch {}"
const readsData = "readFileSync('value', 'utf8') === 'data'"

describe.each([
  [
    'reads process.argv',
    '',
    "argv[1].endsWith('main.js') && process.argv[3] === 'probe.ts'",
    false,
  ],
  ['sets TZ as it loads', "process.env.TZ = 'Asia/Tokyo'", isInTokyo, false],
  ['sets TZ in a handler', inTokyo, `inTokyo(() => ${isInTokyo})`, true],
  ['calls process.chdir as it loads', "process.chdir(folder + '/data')", readsData, true],
  [
    'hides a call of chdir in a handler',
    `function enter() { ${enterData} }`,
    `enter() ?? ${readsData}`,
    true,
  ],
  ['refuses to load in a worker', "if (!isMainThread) throw new Error('no')", 'true', true],
] as const)(
  'a scenario that %s',
  { tags: ['slow', 'posix'] },
  (_, top, isRight, needsMainThread) => {
    test.for(commandLines)('passes under %s', async (line) => {
      command.write('data/value', 'data')
      writeScenario(top, `(${isRight}) && isMainThread === ${needsMainThread}`)
      const { code, out, err } = await run(line)
      expect(out).not.toMatch(/✗|violates right/)
      expect(err.match(notice) ?? []).toHaveLength(Number(needsMainThread))
      expect(code, err).toBe(0)
    })
  },
)

test.for([
  ['process.stdin', "let input = ''; for await (const chunk of process.stdin) input += chunk"],
  ['descriptor 0', "const input = readFileSync(0, 'utf8')"],
] as const)('a scenario gets its input from %s', { tags: 'slow' }, async ([, top]) => {
  writeScenario(top, "input === 'given'")
  const args = ['run', 'probe.ts', '--seeds', '2', '--no-corpus']
  const { code, err } = await command.runInNewProcess(args, { input: 'given' })
  expect(err).toContain('it reads standard input')
  expect(code).toBe(0)
})

describe('a scenario on the main thread', { tags: ['slow', 'posix'] }, () => {
  const top = 'process.chdir(folder)'

  test('has its failure saved, replayed and explained', async () => {
    writeScenario(top, 'false')
    expect((await run('run probe.ts --corpus of-main')).out).toContain('commit of-main')
    expect((await run('run probe.ts --corpus of-main')).out).toContain('1 saved failure')
    expect((await run('explain probe.ts --seed 1 --no-corpus')).code).toBe(1)
  })

  test('is searched again there if only a shard of verify needs that', async () => {
    command.write(
      'deep.ts',
      `import { threadId } from 'node:worker_threads'
import { defineNode, noCrash, scenario } from 'lightcone'
const sleeper = new Int32Array(new SharedArrayBuffer(4))
const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(1, 'tick'),
  timeout: { tick(state, ctx) {
    if (threadId > 1) process.umask(0o22)
    if (threadId === 1) Atomics.wait(sleeper, 0, 0, 100)
    if (++state.count < 40) ctx.after(1, 'tick')
  } },
})
const nodes = { a: counter(), b: counter() }
export default scenario({ title: 'Deep', nodes, until: 100, holds: [noCrash], verify: { timeouts: 80 } })`,
    )
    const { code, err } = await run('verify deep.ts --jobs 2')
    expect(err).toContain('runs on the main thread')
    expect(code).toBe(0)
  })

  test('keeps the backup of a checkpoint, and saves no state of the worker', async () => {
    command.write(
      'zoned.ts',
      `import { always, defineNode, scenario } from 'lightcone'
${inTokyo}
function isRight() { try { return inTokyo(() => ${isInTokyo}) } catch { return false } }
const clock = defineNode('clock', {
  initial: () => ({ ticks: 0, isRight: true }),
  boot: (_state, ctx) => ctx.after(1, 'tick'),
  timeout: { tick(state, ctx) { state.isRight = ++state.ticks < 3 || isRight(); ctx.after(1, 'tick') } },
})
const holds = [always('right', clock, ([{ isRight }]) => isRight)]
export default scenario({ title: 'Zoned', nodes: { n1: clock() }, until: 100, holds, verify: { timeouts: 8 } })`,
    )
    await run('verify zoned.ts --depth 1 --checkpoint saved')
    const first = command.read('saved')
    expect((await run('verify zoned.ts --depth 5 --checkpoint saved')).err).toContain('main thread')
    expect(command.read('saved.previous')).toEqual(first)
    expect((await run('verify zoned.ts --resume saved')).code).toBe(0)
  })

  test('is ended by Ctrl-C in an endless loop', async () => {
    writeScenario(`${top}; function loop() { writeSync(2, 'looping'); for (;;); }`, 'loop()')
    const started = new BackgroundCommand(command, 'run probe.ts --no-corpus')
    await started.waitForStderr('looping')
    expect((await started.signal('SIGINT').ended).code).toBeNull()
  })
})

describe("a scenario's output", { tags: 'slow' }, () => {
  test('comes once from its file, and before the report from its handlers', async () => {
    const print = "console.log('logged') ?? writeSync(process.stdout.fd, 'raw\\n') > 0"
    writeScenario("console.log('loaded')", `(${print}) && process.stdout.write('written\\n')`)
    const { out, err } = await run('replay probe.ts --seed 1')
    expect(err).toBe('loaded\n')
    expect(out).toMatch(/^(raw\nwritten\n)+ .*n1 +starts\n +> logged\n/)
  })

  test('is whole if it exceeds the pipe, and the handler never returns', async () => {
    const loop =
      "for (let line = 1; line <= 5_000; line++) process.stderr.write(line + ' ' + '.'.repeat(100) + '\\n'); for (;;);"
    writeScenario(`function loop() { ${loop} }`, 'loop()')
    const { out, err } = await run('run probe.ts --seed 1 --stall 2s --no-corpus')
    expect(err.match(/^\d+ \.{100}$/gm)).toHaveLength(5_000)
    expect(out).toContain('n1 has been busy')
  })

  test('reaches a file through a stream', async () => {
    writeScenario("const log = createWriteStream('log')", "log.write('line\\n') || true")
    await run('run probe.ts --seeds 500 --strategy random --jobs 1 --no-corpus')
    expect(`${command.read('log')}`).toMatch(/^(line\n){500,}$/)
  })

  test('has the counts of its runs at the exit', async () => {
    writeScenario(
      "let boots = 0; process.on('exit', () => console.log(boots, 'boots'))",
      '++boots > 0',
    )
    expect((await run('run probe.ts --seeds 3 --no-corpus')).err).toMatch(
      /^[1-9]\d* boots\n0 boots\n$/,
    )
  })

  test('has colours in a terminal', { tags: 'posix' }, async () => {
    const print = 'new console.Console(process.stderr).log({ count: 7 })'
    writeScenario('', `${print} ?? process.stderr.isTTY`)
    const { code, screen } = await inTerminal(command, ['replay', 'probe.ts', '--seed', '1'])
    expect(screen).toContain('count: \x1b[33m7')
    expect(code).toBe(0)
  })
})
