import { readdirSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from './built-command.ts'

let command: BuiltCommand

/** A one-node scenario with a timer that fires every 10 ms. */
function ticking(tick: string, more = ''): string {
  return `
import { always, crashes, defineNode, isolate, at, ms, scenario, seconds, sometimes } from 'lightcone'
let total = 0
const clock = defineNode<{ ticks: number }, { type: 'tick' }, Record<never, never>, 'tick'>('clock', {
  initial: () => ({ ticks: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
  timeout: { tick(state, ctx) { state.ticks++; total++; ctx.after(ms(10), 'tick'); ${tick} } },
})
const few = (most: number) => always('few ticks', clock, ([c]) => (c?.ticks ?? 0) <= most || 'too many ticks')
export default scenario({ title: 'A clock ticks', nodes: { n1: clock() }, until: seconds(1), ${more} })
`
}

beforeAll(() => {
  command = new BuiltCommand()
  const files: Record<string, string> = {
    'scenarios/clock/it-ticks.ts': ticking('', 'holds: [few(100)]'),
    'scenarios/clock/it-ticks-too-often.ts': ticking('', 'holds: [few(5)]'),
    'scenarios/clock/it-shows-ticks.ts': ticking('', 'violates: [few(5)]'),
    'scenarios/clock/it-shows-nothing.ts': ticking('', 'violates: [few(1000)]'),
    'scenarios/clock/it-draws.ts': ticking(
      "ctx.send('n1', { type: 'tick' }); ctx.note(String(ctx.random.int(1, 9)))",
    ),
    'odd/too-few-events.ts': ticking('', 'holds: [few(100)], events: 10'),
    'odd/leaks.ts': ticking("if (total % 7 === 0) ctx.send('n1', { type: 'tick' })"),
    'odd/loops.ts': ticking(
      'for (;;);',
      'holds: [few(100)], faults: [crashes({ nodes: ["n1"], every: seconds(1000), downFor: [ms(1), ms(2)] })]',
    ),
    'odd/loops-loudly.ts': `import { writeSync } from 'node:fs'\n${ticking("writeSync(2, 'Here it loops.'); for (;;);")}`,
    'odd/ticks-long.ts': ticking('').replace('seconds(1)', 'seconds(1000)'),
    'odd/stands-still.ts': ticking("ctx.after(0, 'tick')"),
    'odd/throws.ts': ticking("throw new Error('the spring broke')"),
    'odd/never-strikes.ts': ticking(
      '',
      'holds: [few(100)], faults: [crashes({ nodes: ["n1"], every: seconds(1000), downFor: [ms(1), ms(2)], atMost: 1 })]',
    ),
    'odd/unknown-node.ts': ticking('', "faults: [at(ms(1), isolate('n9' as 'n1'))]"),
    'odd/no-scenario.ts': 'export default 7\n',
    'odd/syntax.ts': 'export default scenario({ title: \n',
    'odd/missing-import.ts': "import { scenari } from 'lightcone'\nexport default scenari({})\n",
    'mixed/it-prints.ts': ticking("console.log('a tick')", 'holds: [few(5)]').replace(
      'let total',
      "console.log('loaded')\nlet total",
    ),
    'mixed/it-prints.test.ts': "import { it } from 'vitest'\nit('is no scenario', () => {})\n",
    'mixed/names.ts':
      "throw new Error('A file without a scenario was run.')\nexport const names = ['n1']\n",
    'mixed/page.ts':
      "import page from 'no-such-package'\nimport ticks from './it-prints.ts'\nexport default () => page(ticks)\n",
    'mixed/vitest.config.ts': 'export default { test: {} }\n',
    'forwarded/index.ts': "export { default } from '../odd/throws.ts'\n",
    'renamed/copy.ts': "import base from './gone.ts'\nexport default { ...base, until: 5 }\n",
    'derived/copy.ts': "import base from '../mixed/it-prints.ts'\nexport default longer(base)\n",
    'named/copy.ts':
      "import base from '../mixed/it-prints.ts'\nconst copy = longer(base)\nexport default copy\n",
    'copied/typo.ts':
      "import base from '../forwarded/index.ts'\nexport default { ...base, seeds: typo }\n",
    'broken/it-has-a-typo.ts': ticking('').replace('export default', 'export defualt'),
    'mistaken.ts': "import { raft } from 'lightcone/rafts'\nexport default raft()\n",
    "odd/a clock's.ts": ticking('', 'holds: [few(5)]'),
    'histories/stale.edn': [
      '{:process 0, :type :invoke, :f :write, :value 1}',
      '{:process 0, :type :ok, :f :write, :value 1}',
      '{:process 1, :type :invoke, :f :read, :value nil}',
      '{:process 1, :type :ok, :f :read, :value 0}',
    ].join('\n'),
    'histories/bad.json':
      '{"process": 0, "type": "invoke", "f": "read"}\n{"process": 0, "type": "gone"}\n',
  }
  for (const [path, text] of Object.entries(files)) command.write(path, text)
})

afterAll(() => command.remove())

function lines(out: string): Record<string, unknown>[] {
  return out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

describe('lightcone run', () => {
  it.each([
    ['clock/it-ticks', 0],
    ['clock/it-shows-ticks', 0],
    ['clock/it-ticks-too-often', 1],
    ['clock/it-shows-nothing', 1],
    ['odd/throws.ts', 1],
    ['odd/too-few-events.ts', 2],
  ])('of %s exits with %i', { tags: 'slow' }, async (scenario, code) => {
    expect((await command.run(['run', scenario, '--seeds', '3', '--jobs', '1'])).code).toBe(code)
  })

  it('--json prints an object per scenario and failing seed, and the report to standard error', {
    tags: 'slow',
  }, async () => {
    const { out, err } = await command.run([
      'run',
      'clock/it-ticks-too-often',
      '--seeds',
      '4..5',
      '--json',
      '--no-corpus',
    ])
    const [scenario, ...failures] = lines(out)
    expect(scenario).toMatchObject({
      type: 'scenario',
      scenario: 'clock/it-ticks-too-often',
      seeds: 2,
      passed: 0,
      failed: 2,
      verdict: 'failed',
      faults: {},
    })
    expect(failures).toEqual(
      [4, 5].map((seed) => ({
        type: 'failure',
        scenario: 'clock/it-ticks-too-often',
        seed,
        property: 'few ticks',
        node: 'n1',
        at: 60_000,
        message: 'too many ticks',
        hash: expect.stringMatching(/^[0-9a-f]{16}$/),
      })),
    )
    expect(err).toContain('npx lightcone replay clock/it-ticks-too-often --seed 4')
    expect(err).not.toContain('\x1b')
  })

  it('produces the same hash for any number of threads and on every run', {
    tags: 'slow',
  }, async () => {
    const outs = await Promise.all(
      ['1', '3', '1'].map(async (jobs) => {
        return (await command.run(['run', 'scenarios', '--seeds', '30', '--jobs', jobs, '--json']))
          .out
      }),
    )
    expect(outs[0]).toContain('"hash"')
    expect(new Set(outs).size).toBe(1)
  })

  it('--check-determinism reports the first differing event of the lowest seed, regardless of thread timing', {
    tags: 'slow',
  }, async () => {
    const differing = ['run', 'odd/leaks.ts', '--seeds', '40', '--jobs', '3', '--check-determinism']
    const { code, out } = await command.run(differing)
    expect(code).toBe(3)
    expect(out).toMatch(
      /seed 1 is nondeterministic: event \d+ is .* in one run and .* in the other/,
    )
  })

  it('--check-determinism passes a deterministic scenario', { tags: 'slow' }, async () => {
    const { code } = await command.run([
      'run',
      'clock/it-draws',
      '--seeds',
      '3',
      '--check-determinism',
    ])
    expect(code).toBe(0)
  })

  it('names scenario, seed and node of a handler that never returns', {
    tags: 'slow',
  }, async () => {
    const { code, out } = await command.run([
      'run',
      'odd/loops.ts',
      '--seeds',
      '4',
      '--stall',
      '500ms',
    ])
    expect(code).toBe(1)
    expect(out).toMatch(/odd\/loops .*seed 1: n1 has been busy with one event for over 0.5 s/)
    expect(out).toMatch(/seed 1 did not finish\n.* replay odd\/loops --seed 1\n/)
    expect(out).not.toContain('not exercised')
  })

  it('names scenario, seed and node of a run whose virtual time does not advance', {
    tags: 'slow',
  }, async () => {
    const { code, out } = await command.run(['run', 'odd/stands-still.ts', '--seeds', '1'])
    expect(code).toBe(1)
    expect(out).toMatch(/odd\/stands-still .*seed 1: .*n1/)
  })

  it('reports a fault that was never injected, and exits with 2 under --strict', {
    tags: 'slow',
  }, async () => {
    const args = ['run', 'odd/never-strikes.ts', '--seeds', '3']
    const lenient = await command.run(args)
    expect(lenient.code).toBe(0)
    expect(lenient.out).toMatch(
      /✓ odd\/never-strikes.*not exercised: fault crash \[not-exercised:fault crash\]\n\nScenarios: 1 passed/s,
    )
    const strict = await command.run([...args, '--strict'])
    expect(strict.code).toBe(2)
    expect(strict.out).toMatch(
      /\? odd\/never-strikes.*Exits with 2 because of --strict: in 1 of 1 scenario something was not exercised\.\n\nScenarios: 1 undecided/s,
    )
  })
})

describe('a folder that also contains other files', () => {
  it('runs the scenarios and lists the skipped files', { tags: 'slow' }, async () => {
    const { code, err } = await command.run([
      'run',
      'mixed',
      '--seeds',
      '1',
      '--json',
      '--no-corpus',
    ])
    expect(code).toBe(1)
    expect(err).toContain(
      'Skipped 4 files without a scenario: mixed/it-prints.test.ts, mixed/names.ts, mixed/page.ts, mixed/vitest.config.ts\n',
    )
  })

  it('runs a scenario that a file re-exports', async () => {
    const { code, out } = await command.run(['run', 'forwarded', '--seeds', '1', '--no-corpus'])
    expect([code, out]).toEqual([1, expect.stringContaining('the spring broke')])
  })

  it.each([
    ['mixed/vitest.config.ts', 'export default scenario({ … })'],
    ['mixed/names.ts/x', "got 'mixed/names.ts/x', which does not exist"],
    ['mixed/it-prints.test.ts', 'npx vitest run mixed/it-prints.test.ts'],
    ['broken', 'In broken/it-has-a-typo.ts: '],
    ['renamed', 'gone.ts'],
    ['derived', 'longer is not defined'],
    ['named', 'longer is not defined'],
    ['copied', 'typo is not defined'],
    ['mistaken.ts', "got 'lightcone/rafts'. Did you mean 'lightcone/raft'? (line:column 1:"],
  ])('still reports an error for %s', async (argument, message) => {
    const { code, err } = await command.run(['run', argument])
    expect([code, err]).toEqual([64, expect.stringContaining(message)])
  })
})

describe('console output of user files', () => {
  it('goes to standard error, from threads too', async () => {
    const { out, err } = await command.run([
      'run',
      'mixed/it-prints',
      '--seeds',
      '1',
      '--json',
      '--no-corpus',
    ])
    expect(lines(out).map(({ type }) => type)).toEqual(['scenario', 'failure'])
    expect(err).toMatch(/loaded\n.*a tick\n/s)
  })
})

describe('a name with a space and an apostrophe', () => {
  it('is quoted in the commands that are printed', async () => {
    const { out } = await command.run(['run', "odd/a clock's.ts", '--seeds', '1'])
    expect(out).toContain(`npx lightcone explain "odd/a clock's" --seed 1 --property "few ticks"\n`)
    expect((await command.run(['replay', "odd/a clock's", '--seed', '1'])).code).toBe(1)
  })
})

describe('a project', () => {
  it('is found from a subfolder, with its scenarios and saved failures', async () => {
    const project = new BuiltCommand()
    project.write('package.json', '{}')
    project.write('clocks/fast.ts', ticking('', 'holds: [few(5)]'))
    project.write('clocks/deep/down.txt', '')
    const { out } = await project.run(['run', '../fast.ts', '--seeds', '1'], {
      from: 'clocks/deep',
    })
    expect(out).toMatch(
      /^✗ clocks\/fast, .*commit \.\.\/\.\.\/corpus\/clocks\/fast\/few-ticks-\w+\.json/s,
    )
    expect((await project.run(['run', 'clocks/fast.ts', '--seeds', '1'])).out).toContain(
      '✗ corpus/clocks/fast/few-ticks-',
    )
    project.remove()
  })

  it('without scenarios gets suggestions and can use the built-in ones', {
    tags: 'slow',
  }, async () => {
    const project = new BuiltCommand()
    const none = await project.run(['run'])
    expect([none.code, none.err]).toEqual([
      64,
      expect.stringContaining('npx lightcone run raft/leader-crashes'),
    ])
    const { code, out } = await project.run([
      'run',
      'transaction-commit',
      '--seeds',
      '200',
      '--verbose',
    ])
    expect([code, out]).toEqual([
      0,
      expect.stringContaining('✓ transaction-commit/two-phase-commit-is-consistent'),
    ])
    project.write('scenarios/clock.ts', ticking(''))
    const list = (await project.run(['list'])).out
    expect(list).toMatch(
      /^clock {2}A clock ticks\n\nBuilt-in scenarios:\n.*^raft\/leader-crashes /ms,
    )
    project.remove()
  })
})

describe('--help', () => {
  it('does not load the engine', { tags: 'slow' }, async () => {
    const { code, out } = await command.run(['--help'], { coverage: 'coverage' })
    expect(code).toBe(0)
    expect(out).toContain('verify')
    const loaded = command.loadedSources('coverage')
    expect(loaded).toContain('front-ends/cli/main.ts')
    expect(loaded.filter((path) => /^simulator\/(?!kernel)/.test(path))).toEqual([])
    expect(
      loaded.filter((path) => !path.startsWith('front-ends/cli/declarations/')).length,
    ).toBeLessThan(12)
  })
})

describe('a closed pipe', () => {
  it.each([
    [['replay', 'odd/ticks-long.ts', '--seed', '1'], /^ +0 µs {2}n1 {2}starts\n/],
    [['list', 'clock', '--json'], /^\{"scenario"/],
  ] as const)(
    'on standard output (| head) is not an error for %j',
    { tags: 'slow' },
    async (args, seen) => {
      const { code, out, err } = await command.run(args, { head: true })
      expect(out).toMatch(seen)
      expect([code, err]).toEqual([0, ''])
    },
  )

  it.each([
    ['still reports the failures of a campaign', 1, ['run', 'clock/it-ticks-too-often', '--json']],
    [
      'stops a campaign, which is then undecided',
      2,
      ['run', 'clock/it-draws', 'odd/loops.ts', '--json'],
    ],
  ])('on standard output %s (exit code %i)', { tags: 'slow' }, async (_what, code, args) => {
    const ended = await command.run([...args, '--seeds', '2', '--stall', '10m', '--no-corpus'], {
      closesStdout: true,
    })
    expect(ended.code).toBe(code)
  })

  it('on standard error does not change the result', { tags: 'slow' }, async () => {
    const args = ['run', 'clock/it-ticks-too-often', '--seeds', '2', '--json', '--no-corpus']
    const { code, out } = await command.run(args, { closesStderr: true })
    expect(code).toBe(1)
    expect(lines(out)).toHaveLength(3)
  })
})

describe('Ctrl-C', () => {
  it('pressed twice terminates a command that hangs', { tags: ['slow', 'posix'] }, async () => {
    let sent = 0
    const timers: NodeJS.Timeout[] = []
    const { code } = await command.run(
      ['explain', 'odd/loops-loudly.ts', '--seed', '1', '--stall', '10m', '--no-corpus'],
      {
        // Signals that arrive together are coalesced.
        onStderr: (kill) => {
          timers.push(
            setInterval(() => {
              kill('SIGINT')
              sent++
            }, 500),
          )
        },
      },
    )
    for (const timer of timers) clearInterval(timer)
    expect(code).toBeNull()
    expect(sent).toBeGreaterThanOrEqual(2)
  })
})

describe('bad input', () => {
  it.each([
    [['run', 'clock/it-tick'], "Did you mean 'clock/it-ticks'?"],
    [['run', 'no/such/folder'], 'Expected a scenario, a file or a folder'],
    [
      ['run', '--seeds', 'ten'],
      "Expected --seeds to be a number of seeds, 1 or more, such as 100, or a range such as 5..20, got 'ten'.",
    ],
    [['run', '--seeds', '9..3'], "got '9..3'"],
    [['run', '--jobs', '0'], 'Expected --jobs to be a whole number of threads'],
    [['run', '--until', 'soon'], 'soon'],
    [['run', '--sedes', '3'], '--seeds'],
    [['run', 'odd/unknown-node.ts'], 'n9'],
    [['run', 'odd/no-scenario.ts'], 'export default scenario({ … })'],
    [['run', 'odd/syntax.ts'], 'odd/syntax.ts'],
    [['run', 'odd/missing-import.ts'], 'odd/missing-import.ts'],
    [['replay', 'clock/it-ticks'], 'Expected --seed'],
    [['replay', 'scenarios', '--seed', '1'], 'Expected one scenario'],
    [
      ['check-history', 'histories/stale.edn', '--model', 'cas-registr'],
      "Did you mean 'cas-register'?",
    ],
    [
      ['check-history', 'histories/none.edn', '--model', 'set'],
      "at 'histories/none.edn', but there is none",
    ],
    [
      ['check-history', 'histories/bad.json', '--model', 'register'],
      'histories/bad.json: line 2: expected `type`',
    ],
    [['check-history', 'histories/stale.edn', '--model', 'set'], 'got write by process 0'],
  ])('%j prints an error and exits with 64', { tags: 'slow' }, async (args, message) => {
    const { code, out, err } = await command.run(args)
    expect(err).toContain(message)
    expect(err).not.toMatch(/^ {4}at /m)
    expect([code, out]).toEqual([64, ''])
  })
})

describe('lightcone list', () => {
  it('gives each scenario with its title', async () => {
    const { code, out } = await command.run(['list', 'clock/it-ticks'])
    expect([code, out]).toEqual([0, 'clock/it-ticks  A clock ticks\n'])
  })

  it('gives the planted bugs with what they violate', { tags: 'slow' }, async () => {
    const bugs = lines((await command.run(['list', '--bugs', '--json'])).out)
    const forgets = bugs.filter(
      ({ protocol, name }) => protocol === 'raft' && name === 'forgets-its-vote',
    )
    expect(forgets).toMatchObject([{ violates: 'election safety' }])
    const listed = bugs.map(({ name }) => name)
    const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
    for (const file of files.filter((path) => path.endsWith('bugs.ts')))
      for (const [key, table] of Object.entries<object>(await import(resolve('src', file))))
        if (key.endsWith('Bugs') && !Array.isArray(table))
          expect(listed, key).toEqual(expect.arrayContaining(Object.keys(table)))
  })
})

describe('lightcone check-history', () => {
  it('exits with 1 for a stale read and identifies it', { tags: 'slow' }, async () => {
    const args = [
      'check-history',
      'histories/stale.edn',
      '--model',
      'cas-register',
      '--initial',
      '0',
    ]
    const { code, out } = await command.run(args)
    expect(code).toBe(1)
    expect(out).toContain('no order of the operations explains "read → 0"')
  })

  it('asks for --order only if the verdict depends on times that go backwards', {
    tags: 'slow',
  }, async () => {
    const byClient = (read: string) =>
      [
        '{:process 0, :type :invoke, :f :read, :value nil, :time 5}',
        `{:process 0, :type :ok, :f :read, :value ${read}, :time 6}`,
        '{:process 1, :type :invoke, :f :write, :value 1, :time 1}',
        '{:process 1, :type :ok, :f :write, :value 1, :time 2}',
      ].join('\n')
    const check = (read: string, ...args: string[]) =>
      command.run(['check-history', '-', '--model', 'register', ...args], { input: byClient(read) })
    expect(await check('nil')).toMatchObject({
      code: 64,
      err: expect.stringContaining('time goes backwards'),
    })
    expect((await check('nil', '--order', 'time')).code).toBe(1)
    expect((await check('7')).code).toBe(1)
  })

  it('reports no violation that rests on the line order of equal times', {
    tags: 'slow',
  }, async () => {
    // At time 5, each process completes a write and invokes a read of the other's key.
    const listEvents = (process: number, read: unknown, readAt: number) =>
      [
        { type: 'invoke', f: 'write', key: process, value: 1, time: 1 },
        { type: 'ok', f: 'write', key: process, value: 1, time: 5 },
        { type: 'invoke', f: 'read', key: 1 - process, value: null, time: readAt },
        { type: 'ok', f: 'read', key: 1 - process, value: read, time: 9 },
      ].map((event) => JSON.stringify({ process, ...event }))
    const check = async (reads: unknown[], readAt: number, ...args: string[]) => {
      const input = reads.flatMap((read, process) => listEvents(process, read, readAt)).join('\n')
      return (await command.run(['check-history', '-', '--model', 'register', ...args], { input }))
        .code
    }
    expect(await check([null, 1], 5, '--order', 'time')).toBe(0)
    expect(await check([1, null], 5, '--order', 'time')).toBe(2)
    expect(await check([1, null], 5)).toBe(64)
    expect(await check([1, 7], 5, '--order', 'time')).toBe(1)
    expect(await check([1, null], 6, '--order', 'time')).toBe(1)
  })

  it('reads standard input, and exits with 0 for a history that is linearizable', {
    tags: 'slow',
  }, async () => {
    const input = readFileSync(`${command.folder}/histories/stale.edn`, 'utf8').replace(
      ':read, :value 0',
      ':read, :value 1',
    )
    const { code, out } = await command.run(
      ['check-history', '-', '--model', 'register', '--json'],
      {
        input,
      },
    )
    expect(code).toBe(0)
    expect(lines(out)).toMatchObject([{ type: 'history', verdict: 'valid', operations: 2 }])
  })

  it.each([
    ['0', 'txn', 'No transaction read or overwrote what another wrote'],
    ['"nemesis"', 'start', 'The history has no client operations'],
  ])(
    'exits with 2 if there is nothing to check: process %s, %s',
    { tags: 'slow' },
    async (process, f, why) => {
      const event = (type: string) =>
        `{"process":${process},"type":"${type}","f":"${f}","value":[["r","x",null]]}\n`
      const args = ['check-history', '-', '--model', 'list-append', '--consistency', 'serializable']
      const { code, out } = await command.run(args, { input: event('invoke') + event('ok') })
      expect(code).toBe(2)
      expect(out).toContain(why)
    },
  )
})

it('run does not load the model checker, protocols or history checkers unless the scenario uses them', {
  tags: 'slow',
}, async () => {
  command.write('first-lock.ts', readFileSync('templates/lock.ts', 'utf8'))
  await command.run(['run', 'first-lock.ts', '--no-corpus'], { coverage: 'of-lock' })
  const loaded = command.loadedSources('of-lock')
  expect(loaded).toContain('simulator/simulation/simulate.ts')
  const unneeded =
    /^(search\/verify\/verify|failures\/explain\/explain|course\/|protocols\/(?!problems|conformance|swarm-tests)|simulator\/checkers\/(linearizability|isolation)\/check)/
  expect(loaded.filter((path) => unneeded.test(path))).toEqual([])
})
