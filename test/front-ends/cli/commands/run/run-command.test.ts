import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../built-command.ts'

const counter = (list: string, limit: number, rest = '') => `
import { always, at, crash, defineNode, ms, scenario } from 'lightcone'
const counter = defineNode('counter', {
  initial: () => ({ count: 0, unread: 'x' }),
  boot(state, ctx) { state.count = ctx.options.step; ctx.measure('count', state.count) },
})
const small = always('small', counter, (all) => all.every(({ count }) => count < ${limit}))
export default scenario({ step: 1, label: 'a' }, ({ step }) => ({
  title: 'A counter', nodes: { n1: counter({ step }) }, until: ms(10), ${list}: [small], ${rest}
}))`

let command: BuiltCommand
const run = (line: string, env: Record<string, string> = {}) =>
  command.run(['run', '--seeds', '1', '--jobs', '1', ...line.split(' ')], { env })

beforeAll(() => {
  command = new BuiltCommand()
  command.write('good/a.ts', counter('holds', 5))
  command.write('good/b.ts', counter('violates', 1))
  command.write('wrong.ts', counter('holds', 1))
  command.write('vacuous.ts', counter('holds', 5, "faults: [at(ms(5), crash('n1'))]"))
})

afterAll(() => command.remove())

describe('saved failures whose scenario does not exist', () => {
  it('get one warning, unless they belong to an inline test', async () => {
    const { out } = await run('wrong.ts --corpus renamed')
    const failure = JSON.parse(`${command.read(/commit (\S+)/.exec(out)![1]!)}`)
    const names = ['old', 'old', 'raft/leader-crashes', 'a.test.ts/title-0123ab']
    for (const [index, scenario] of names.entries())
      command.write(`renamed/${index}.json`, JSON.stringify({ ...failure, scenario }))
    const { code, err } = await run('good --corpus renamed')
    expect(code).toBe(0)
    expect(err.trim().split('\n')).toEqual([
      expect.stringContaining("failures of 'old' count only"),
    ])
  })
})

describe('a guided run', () => {
  /** `recover` is what a node does after a crash within 10 µs of its write, which no seed hits. */
  const write = (recover: string) =>
    command.write(
      'guided.ts',
      `
import { always, crashes, defineNode, ms, scenario } from 'lightcone'
const node = defineNode('node', {
  initial: () => ({ isFresh: false, isLost: false }),
  persistent: ['isFresh'],
  boot(state, ctx) { if (state.isFresh) { ${recover} } else ctx.after(ms(20), 'write') },
  timeout: {
    write(state, ctx) { state.isFresh = true; ctx.after(10, 'flush') },
    flush(state) { state.isFresh = false },
    lose(state) { state.isLost = true },
    spin(_, ctx) { ctx.after(1, 'spin') },
  },
})
export default scenario({
  title: 'Writes', nodes: { a: node(), b: node(), c: node() }, until: ms(100), events: 500,
  faults: [crashes({ every: ms(40), downFor: [ms(1), ms(5)] })],
  holds: [always('kept', node, (nodes) => nodes.every(({ isLost }) => !isLost))],
})`,
    )

  it('that reaches the limit on events leaves the scenario undecided', {
    tags: 'slow',
  }, async () => {
    write("ctx.after(1, 'spin')")
    const { code, out } = await run('guided.ts --seeds 30 --no-corpus')
    expect(code).toBe(2)
    expect(out).toContain('[not-checked:guided-runs]')
    write('')
    expect((await run('guided.ts --seeds 30 --no-corpus')).out).not.toContain('[not-checked:')
  })

  it('that was saved still fails if its violation comes later', { tags: 'slow' }, async () => {
    write('state.isLost = true')
    const path = /commit (\S+)/.exec((await run('guided.ts --seeds 30')).out)![1]!
    write('')
    expect((await command.run(['replay', path, '--expect-pass'])).code).toBe(0)
    write("ctx.after(ms(1), 'lose')")
    expect((await command.run(['replay', path, '--expect-pass'])).code).toBe(1)
    expect((await run('guided.ts --strategy random')).code).toBe(1)
    expect((await command.run(['explain', path, '--no-corpus'])).out).toContain('kept is violated')
  })
})

describe('the report', () => {
  it('has failures first, one line per passing folder, and a summary last', async () => {
    const { code, out } = await run('good wrong.ts --no-corpus')
    expect(code).toBe(1)
    expect(out).toMatchInlineSnapshot(`
      "✗ wrong, seed 1: 'small' does not hold at n1, after 0 µs
        The predicate returned false for:
          n1  {count: 1, …}
        Found with seed 1. To shrink and explain it: npx lightcone explain wrong --seed 1 --property small
        Replay: npx lightcone replay wrong --seed 1

      ✗ wrong   1 seed  violated 'small' (1 run)
      ✓ good/  2 seeds  2 scenarios (1 expected failure)

      Scenarios: 1 failed | 2 passed (3)
           Runs: 3 seeds (3 events)
         Hidden: 3 metrics (show with --verbose)
      "
    `)
  })

  it('lists every scenario and metric with --verbose', async () => {
    const { out } = await run('good --verbose')
    expect(out).toMatch(/✓ good\/a .*✓ good\/b +1 seed +expected failure: 'small'.*median/s)
    expect(out).not.toContain('Hidden')
  })
})

describe('--reporter', () => {
  it('junit prints only XML to standard output', async () => {
    const { code, out, err } = await run('good wrong.ts --no-corpus --reporter junit')
    expect(code).toBe(1)
    expect(out).toMatch(/^<\?xml .*tests="3" failures="1" errors="0".*<\/testsuites>\n$/s)
    expect(out).toContain('npx lightcone replay wrong --seed 1')
    expect(err).toContain('Scenarios: 1 failed | 2 passed (3)')
  })

  it('junit writes a file, with an error for what --strict rejects', async () => {
    const { code } = await run(
      'vacuous.ts --until 1ms --strict --json --reporter junit --output-file out/junit.xml',
    )
    expect(code).toBe(2)
    expect(`${command.read('out/junit.xml')}`).toMatch(/errors="1".*not exercised: fault crash/s)
  })

  it.for([
    ['broken.ts', 'broken.ts'],
    ['good/a.ts --seeds none', '--seeds'],
    ['good/a.ts --sedes 1', '--sedes'],
    ['good/a.ts --export history.edn', 'no history'],
    ['good/a.ts --report broken.ts/run.html', '--report'],
    ['rejects.ts', 'unhandled rejection'],
    ['rejects.ts --check-determinism', 'unhandled rejection'],
  ])(
    'run %s prints no tick, and replaces a green report',
    { tags: 'slow' },
    async ([options, message]) => {
      command.write('stale.xml', '<testsuites errors="0"/>')
      command.write('broken.ts', 'export default {')
      command.write(
        'rejects.ts',
        `import { defineNode, scenario } from 'lightcone'
      async function check() { throw new Error('overdraft') }
      const node = defineNode('node', { initial: () => ({}), boot() { check() } })
      export default scenario({ title: 'Rejects', nodes: { n1: node() }, until: 1 })`,
      )
      const { code, out, err } = await run(
        `${options} --no-corpus --reporter junit --reporter github-actions --output-file stale.xml`,
      )
      expect([code, out]).toEqual([64, ''])
      expect(err).toContain('::error ')
      const report = `${command.read('stale.xml')}`
      expect(report).toMatch(/errors="1".*<testcase [^>]*time="/s)
      expect(report).toContain(message)
    },
  )

  it('an error after the verdict replaces the green report', { tags: 'slow' }, async () => {
    command.write(
      'late.ts',
      `import { defineNode, scenario } from 'lightcone'
      setInterval(() => process.exitCode === 0 && Promise.reject(new Error('overdraft')), 10)
      const node = defineNode('node', { initial: () => ({}) })
      export default scenario({ title: 'Late', nodes: { n1: node() }, until: 1 })`,
    )
    const line = 'run late.ts --seeds 1 --jobs 1 --reporter junit --output-file late.xml'
    // The option gives the command a process of its own.
    const { code } = await command.run(line.split(' '), { onStderr() {} })
    expect(code).toBe(1)
    expect(`${command.read('late.xml')}`).toMatch(/errors="1".*overdraft/s)
  })

  it('sharing on a rare path is refused alike with any --jobs', { tags: 'slow' }, async () => {
    command.write(
      'rare.ts',
      `import { cluster, defineNode, scenario, seconds } from 'lightcone'
      const node = defineNode('node', {
        initial: () => ({ request: { isDone: false } }),
        boot({ request }, ctx) {
          if (ctx.self === 'n1' && ctx.random.chance(1, 20)) ctx.send('n2', { type: 'request', request })
        },
        on: { request(_state, { request }) { request.isDone = true } },
      })
      export default scenario({ title: 'Rare', nodes: cluster(2, node()), until: seconds(1) })`,
    )
    const one = await run('rare.ts --no-corpus --seeds 63 --jobs 1')
    const two = await run('rare.ts --no-corpus --seeds 63 --jobs 2')
    for (const { code, out } of [one, two])
      expect([code, out]).toEqual([
        1,
        expect.stringContaining('seed 2: Expected nodes to share no'),
      ])
  })

  it('a read that could show an initial value is refused, and the message names it', async () => {
    command.write(
      'assumes.ts',
      `import { defineNode, scenario, serializable } from 'lightcone'
      const node = defineNode('node', { initial: () => ({}), boot(_state, ctx) {
        for (const step of [['w', 'x', 1], ['r', 'x', 99]]) ctx.complete(ctx.invoke({ f: 'txn', value: [step] }), [step])
      } })
      export default scenario({ title: 'Assumes', nodes: { n1: node() }, until: 1, holds: [serializable('rw-register')] })`,
    )
    const { code, out } = await run('assumes.ts --no-corpus')
    expect([code, out]).toEqual([1, expect.stringMatching(/x = 99.*the option initial/)])
  })

  it('github-actions is automatic in GitHub Actions, except with --json or another reporter', async () => {
    const env = { GITHUB_ACTIONS: 'true', GITHUB_WORKSPACE: '' }
    const { out } = await run('good wrong.ts --no-corpus', env)
    expect(out.match(/^::.*?::/gm)).toEqual([
      "::error file=wrong.ts,title=wrong%3A violated 'small' (1 run)::",
    ])
    for (const option of ['--json', '--reporter default']) {
      const { out, err } = await run(`wrong.ts --no-corpus ${option}`, env)
      expect(out + err).not.toContain('::error')
    }
    const both = await run('wrong.ts --no-corpus --json --reporter github-actions')
    expect([both.out.includes('::error'), both.err.includes('::error')]).toEqual([false, true])
  })
})

describe('--param', () => {
  it('is carried by the printed commands and by the saved failure', async () => {
    const { code, out } = await run('good/a.ts --param step=7 --param label=3 --corpus saved')
    expect(code).toBe(1)
    const printed = /npx lightcone (replay .*)/.exec(out)![1]!
    expect(printed).toBe('replay good/a --seed 1 --param step=7 --param label=3')
    const path = /commit (\S+)/.exec(out)![1]!
    for (const args of [printed.split(' '), ['replay', path]]) {
      const replayed = await command.run(args)
      expect([replayed.code, replayed.out]).toEqual([1, expect.stringContaining('{count: 7, …}')])
    }
    expect((await run('good/a.ts --corpus saved')).code).toBe(1)
    expect((await run('good/a.ts --corpus saved --param step=2')).code).toBe(0)
  })

  it('does not drop the overrides of a copied scenario', async () => {
    const base = counter('holds', 5).replace('export default', 'const base =')
    const odd = "always('odd', counter, (all) => all.every(({ count }) => count !== 2))"
    command.write('copy.ts', `${base}\nexport default { ...base, holds: [${odd}] }`)
    const { code, out } = await run('copy.ts --param step=2 --no-corpus')
    expect([code, out]).toEqual([1, expect.stringContaining("'odd' does not hold")])
  })
})

it.each([
  ['--param stpe=1', "Did you mean 'step'?"],
  ['--param step=many', 'to be a number'],
  ['--param step', 'a name and a value'],
  ['--param step=1 --param step=2', 'twice'],
  ['--param step=1 --shard 1/2', '--param or --shard'],
  ['--reporter junti', "Did you mean 'junit'?"],
  ['--reporter junit --json', '--output-file'],
  ['--output-file a.xml', '--reporter junit'],
])('%s is a usage error', async (options, message) => {
  const { code, err } = await run(`good/a.ts ${options}`)
  expect([code, err]).toEqual([64, expect.stringContaining(message)])
})
