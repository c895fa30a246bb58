import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startWatchdog } from '../../../../src/platform/runner/threads/watchdog.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

let command: BuiltCommand

/** A scenario whose node runs `tick` every 10 ms. */
function ticking(tick: string, more = '', top = ''): string {
  return `
import { writeSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'
import { always, defineNode, ms, scenario, seconds } from 'lightcone'
const block = (time: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time)
${top}
const clock = defineNode('clock', {
  initial: () => ({ ticks: 0, luck: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
  timeout: { tick(state, ctx) { state.ticks++; ctx.after(ms(10), 'tick'); ${tick} } },
})
export default scenario({ title: 'A clock ticks', nodes: { n1: clock() }, until: seconds(1), ${more} })`
}

beforeAll(() => {
  command = new BuiltCommand()
})
afterAll(() => command.remove())

describe('a run that did not finish is never green', () => {
  const exit = 'process.exit(0)'
  it.each([
    ['in a handler', ticking(exit), '1', 1],
    ['in a handler in a worker thread', ticking(exit), '2', 1],
    ['while the file loads', ticking('', '', exit), '1', 64],
    ['through a saved reference', ticking('quit(0)', '', 'const quit = process.exit'), '1', 64],
  ])('with process.exit %s', { tags: 'slow' }, async (_where, text, jobs, code) => {
    command.write('exit.ts', text)
    const ended = await command.runInNewProcess(['run', 'exit.ts', '--jobs', jobs, '--no-corpus'])
    expect(ended.out).not.toContain('✓')
    expect(ended.out + ended.err).toContain('process.exit')
    expect(ended.code).toBe(code)
  })

  it('with Ctrl-C before any run has finished', { tags: ['slow', 'posix'] }, async () => {
    command.write('slow.ts', ticking("writeSync(2, '.'); block(60_000)"))
    const args = ['run', 'slow.ts', '--seeds', '2', '--jobs', '2', '--no-corpus']
    const { code, out } = await command.run(args, { onStderr: (kill) => kill('SIGINT') })
    expect(out).toMatch(/^\? slow +0 seeds +stopped\n.*^Scenarios: 1 undecided/ms)
    expect(code).toBe(130)
  })

  it('with a saved failure that still fails, though all seeds pass', { tags: 'slow' }, async () => {
    const unlucky = "holds: [always('lucky', clock, ([{ luck }]) => luck !== 1)]"
    command.write(
      'rare.ts',
      ticking('if (state.ticks === 1) state.luck = ctx.random.int(1, 4)', unlucky),
    )
    const run = (...args: string[]) =>
      command.run(['run', 'rare.ts', '--strategy', 'random', ...args])
    const failing = (await run('--seeds', '20', '--json')).out
      .match(/(?<="seed":)\d+/g)!
      .map(Number)
    const passing = `${[1, 2, 3, 4, 5, 6].find((seed) => !failing.includes(seed))}`
    const { code, out } = await run('--seed', passing)
    expect(out).toMatch(/^✗ rare +1 seed +1 saved failure does not pass\n\nScenarios: 1 failed/m)
    expect(code).toBe(1)
    expect((await run('--seed', passing, '--json')).out).toContain('"verdict":"failed"')
  })

  it('with a message storm', { tags: 'slow' }, async () => {
    const echo =
      "on: { echo(_state, message, ctx) { for (let i = 0; i < 9; i++) ctx.send('n1', message) } },"
    const text = ticking("ctx.send('n2', { type: 'echo' })").replace('boot:', `${echo} boot:`)
    command.write('storm.ts', text.replace('n1: clock()', 'n1: clock(), n2: clock()'))
    const { code, out } = await command.runInNewProcess(['run', 'storm.ts', '--seed', '1'])
    expect(out).toMatch(/^✗ storm .*seed 1: Message storm: \d+ 'echo' messages/m)
    expect(out).toContain('lightcone replay storm --seed 1')
    expect(code).toBe(1)
  })
})

describe('the watchdog', () => {
  const watched = [
    '--seeds',
    '2',
    '--jobs',
    '2',
    '--stall',
    '500ms',
    '--strategy',
    'random',
    '--no-corpus',
  ]

  it("does not count lightcone's own work after an event", { tags: 'slow' }, async () => {
    const watchdog = startWatchdog(0, ['n1'])
    watchdog.vitals.set([7, 0, 1])
    await sleep(800)
    watchdog.stop()
    expect(watchdog.stall).toBeUndefined()
  })

  it('blames no node for a generator that loops', { tags: 'slow' }, async () => {
    command.write('draws.ts', ticking('').replace('boot:', 'operations() { for (;;); }, boot:'))
    const { code, out } = await command.run(['run', 'draws.ts', ...watched])
    expect(out).toContain('seed 1: drawing the faults and operations')
    expect(code).toBe(1)
  })

  it.each(['run', 'explain'])(
    'survives suspending %s',
    { tags: ['slow', 'posix'] },
    async (name) => {
      // The handler is in the middle of one event before, during and after the suspension.
      const pause =
        "if (!isMainThread && !hasPaused) { hasPaused = true; writeSync(2, '.'); block(3_900) }"
      command.write('pauses.ts', ticking(pause, '', 'let hasPaused = false'))
      const options = name === 'run' ? watched : ['--seed', '1']
      let isFirst = true
      const { out, err } = await command.run([name, 'pauses.ts', ...options, '--stall', '2s'], {
        async onStderr(kill) {
          if (!isFirst) return
          isFirst = false
          await sleep(400)
          kill('SIGSTOP')
          await sleep(3_000)
          kill('SIGCONT')
        },
      })
      expect(out + err).not.toContain('busy')
    },
  )

  it.each(['run', 'replay'])(
    'names the line of a blocked loop in %s',
    { tags: 'slow' },
    async (name) => {
      command.write(
        'loops.ts',
        ticking('loop()', '', 'type Unused = {\n}\nconst loop = () => { for (;;) block(20) }'),
      )
      const seed = name === 'run' ? ['--seeds', '1', '--jobs', '1'] : ['--seed', '1']
      const { out, err } = await command.runInNewProcess([
        name,
        'loops.ts',
        ...seed,
        '--stall',
        '200ms',
      ])
      expect((out + err).replace(/\s+/g, ' ')).toMatch(
        /It is at (loops.ts:5, from )?loops.ts:8, from/,
      )
    },
  )

  it('reports a loop of regular expressions that need a large stack', {
    tags: 'slow',
  }, async () => {
    const scan = `function scan(text: string, words: number) {
  new RegExp('^(?:a|b|ab )*$').exec(text)
  for (let word = 0; word < words; word++) /(?:a|b|ab )*c/.test('abababababab')
}`
    const loop = `for (let round = 0; round < 20_000; round++) scan('abab', 10)
for (const text = 'ab'.repeat(1_400_000); ; ) scan(text, 200_000)`
    command.write('scan.ts', ticking(loop, '', scan))
    const args = 'run scan.ts --seed 1 --stall 1s'.split(' ')
    const { code, out } = await command.runInNewProcess(args)
    expect(out).toMatch(/n1 has been busy .* It is at scan\.ts:\d+/)
    expect(code).toBe(1)
  })

  it('counts the events of a run that a diagnostic repeats', { tags: 'slow' }, async () => {
    // The timer never fires, so the check of idle nodes repeats the run.
    command.write(
      'short-steps.ts',
      `import { always, cluster, defineNode, scenario, seconds } from 'lightcone'
const node = defineNode('node', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.broadcast({ type: 'ping' }),
  on: {
    ping(state, _message, ctx) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
      if (++state.count < 120) ctx.reply({ type: 'ping' })
    },
  },
  timeout: { giveUp() {} },
})
export default scenario({
  title: 'Many short steps',
  nodes: cluster(2, node()),
  until: seconds(10),
  holds: [always('bounded', node, (states) => states.every(({ count }) => count < 1_000))],
})`,
    )
    const args = 'run short-steps.ts --seed 1 --stall 1s'.split(' ')
    const { code, out } = await command.runInNewProcess(args)
    expect(out).not.toContain('busy')
    expect(code).toBe(0)
  })

  it('lets a handler block for longer than --stall', { tags: 'slow' }, async () => {
    command.write('blocks.ts', ticking('if (state.ticks === 1) block(1_500)'))
    const args = 'replay blocks.ts --seed 1 --stall 1s'.split(' ')
    expect((await command.runInNewProcess(args)).code).toBe(0)
  })

  it.each([
    ['replay', '--seed', '1', '--stall', '500ms'],
    ['run', ...watched],
  ])('lets %s pause for any time under a debugger', { tags: 'slow' }, async (name, ...options) => {
    command.write('paused.ts', ticking('if (state.ticks === 1) block(1_500)'))
    const child = spawn(
      process.execPath,
      ['--inspect=127.0.0.1:0', command.main, name!, 'paused.ts', ...options],
      {
        cwd: command.folder,
        stdio: 'ignore',
      },
    )
    expect(await once(child, 'exit')).toEqual([0, null])
  })
})

it("a placement may exceed --stall on the suite's large membership", { tags: 'slow' }, async () => {
  command.write(
    'slow-placement.ts',
    `import { placementSuite } from 'lightcone/conformance'
export default placementSuite((members) => {
  if (members.length > 10) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_500)
  const sorted = members.toSorted()
  return (_key, replicas) => sorted.slice(0, replicas)
}, { except: ['distinct replicas', 'minimal movement', 'balance'] })`,
  )
  const args = 'run slow-placement.ts --seeds 12 --stall 2s --jobs 1 --no-corpus'.split(' ')
  const { code, out } = await command.runInNewProcess(args)
  expect(out).toContain('12 seeds, 1 run of searches')
  expect(code).toBe(0)
})
