import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { encodeToken, parseToken } from '../../../../src/platform/corpus/token.ts'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand
/** A failure of `ball.ts` that was shrunk, as a token. */
let token = ''

/**
 * Players count balls sent every 10 ms, with one gap of `pause`. A player that counts locally loses
 * its count in a crash.
 */
function createScenarioSource(pause: number, count = 'state.balls + 1'): string {
  return `
import { always, cluster, constant, crashes, defineNode, ms, scenario, seconds } from 'lightcone'
const player = defineNode<{ balls: number, most: number }, { type: 'ball', count: number }, Record<never, never>, 'serve'>('player', {
  initial: () => ({ balls: 0, most: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'serve'),
  on: {
    ball(state, { count }) {
      state.balls = ${count}
      state.most = count
    },
  },
  timeout: {
    serve(state, ctx) {
      if (ctx.self !== 'n1') return
      state.balls++
      ctx.broadcast({ type: 'ball', count: state.balls })
      ctx.after(state.balls === 1 ? ms(${pause}) : ms(10), 'serve')
    },
  },
})
export default scenario({
  title: 'Players count balls',
  nodes: cluster(2, player()),
  network: { latency: constant(ms(1)) },
  faults: [crashes({ nodes: ['n2'], every: ms(30), downFor: [ms(1), ms(2)] })],
  until: seconds(1),
  holds: [always('balls are counted', player, (players) => players.every(({ balls, most }) => balls >= most))],
})
`
}

beforeAll(async () => {
  command = new BuiltCommand()
  command.write('ball.ts', createScenarioSource(10))
  const { out, err } = await command.run(['explain', 'ball.ts', '--seed', '1', '--no-corpus'])
  expect(err).toBe('')
  token = /npx lightcone replay (lc1_\S+)/.exec(out)![1]!
  command.write('saved.json', JSON.stringify(parseToken(token)))
})

afterAll(() => command.remove())

describe('lightcone replay', () => {
  it('reproduces the saved run from a token or a file', async () => {
    const [fromToken, fromFile] = await Promise.all(
      [token, 'saved.json'].map((saved) => command.run(['replay', saved])),
    )
    expect(fromToken!.out).toMatch(/^ +0 µs {2}n1 {2}starts\n/)
    expect(fromToken!.out).toContain(`hash ${parseToken(token).hash}`)
    expect(fromToken!.code).toBe(1)
    expect(fromFile).toEqual({ ...fromToken, out: fromToken!.out.replace(token, 'saved.json') })
  })

  it('reports the first divergence and exits with 3 if the code has changed', async () => {
    command.write('changed/ball.ts', createScenarioSource(15))
    for (const args of [
      [token, 'changed/ball.ts'],
      ['saved.json', 'changed'],
    ]) {
      const { code, out } = await command.run(['replay', ...args])
      expect(code).toBe(3)
      expect(out).toContain(`This is not the run that was saved (hash ${parseToken(token).hash}`)
      expect(out).toContain(
        'The runs diverge at event #8: now it is "21 ms ✂ over: crash n2 for 1 ms".',
      )
    }
  })

  it('exits with 3 if the bug was fixed, because the trace differs', async () => {
    command.write('mended.ts', createScenarioSource(10, 'count'))
    const { code, out } = await command.run(['replay', token, 'mended.ts'])
    expect(code).toBe(3)
    expect(out).toContain("✓ 'balls are counted' holds now.\npassed")
  })

  it.each([
    ['{"format":"lightcone-failure/2"}', 'it needs a newer lightcone, and is left as it is'],
    ['{"format":', 'Expected broken.json to be the JSON of a failure'],
    ['{"format":"lightcone-failure/1"}', 'Expected "engine" in broken.json to be a string'],
  ])('rejects %s with a message', async (text, message) => {
    command.write('broken.json', text)
    const { code, out, err } = await command.run(['replay', 'broken.json'])
    expect([code, out]).toEqual([64, ''])
    expect(err).toContain(message)
  })
})

describe('the arguments of replay and explain', () => {
  it.each([
    [
      ['replay', 'ball.ts', 'changed', '--seed', '1'],
      "Expected one scenario with --seed, got 'ball.ts' and changed",
    ],
    [
      ['replay', 'saved.json', '--seed', '1'],
      "Expected a saved failure or --seed, got both; name the scenario 'ball'",
    ],
    [['explain', 'saved.json', '--seed', '1'], 'Expected a saved failure or --seed, got both'],
    [['explain', 'ball.ts'], 'Expected --seed'],
    [
      ['explain', 'failure.json'],
      'Expected a saved failure at failure.json, but there is no such file',
    ],
  ])('must select exactly one run: %j', async (args, message) => {
    const { code, out, err } = await command.run(args)
    expect([code, out]).toEqual([64, ''])
    expect(err).toContain(message)
  })
})

describe('lightcone replay --until', () => {
  it.each([
    ['15ms', 'The nodes at 15 ms, after event #5:'],
    ['#6', 'The nodes at 20 ms, after event #7:'],
    ['n2 crashes', 'The nodes at 20 ms, after event #7:'],
  ])('%s stops there, and shows the nodes', async (moment, title) => {
    const { code, out } = await command.run(['replay', token, '--until', moment])
    expect(code).toBe(0)
    expect(out).toContain(`\n${title}\n  n1  {balls: `)
    expect(out).toMatch(/\n {2}n2( \(down\))? {2}\{balls: \d, most: \d\}\n/)
    expect(out).toContain('\nended early after')
  })

  it('rejects an event that never occurs', async () => {
    const { code, err } = await command.run(['replay', token, '--until', 'n3 crashes'])
    expect(code).toBe(64)
    expect(err).toContain(
      "Expected an event of the run to read 'n3 crashes', but none does; it has",
    )
  })
})

describe('lightcone replay of a plan', () => {
  const plan = { seed: '1', faults: [], conditions: [], operations: {} }
  const replayPlan = (fields: object, ...args: string[]) => {
    command.write('plan.json', JSON.stringify({ ...plan, ...fields }))
    return command.run(['replay', 'plan.json', ...args])
  }

  it.each([{}, { format: 'lightcone-plan/1' }])('runs a stored plan with %j', async (fields) => {
    const { code, out } = await replayPlan(fields, 'ball.ts')
    expect([code, out]).toEqual([0, expect.stringMatching(/^passed after .*faults: none/m)])
  })

  it.each([
    [{}, [], 'Expected one scenario after the plan'],
    [{}, ['ball.ts', '--seed', '2'], 'Expected a plan without --seed'],
    [{ format: 'lightcone-plan/2' }, ['ball.ts'], 'upgrade lightcone'],
    [{ faults: 1 }, ['ball.ts'], 'Expected plan.faults to be a list'],
    [{ source: { scenario: 'ball.ts', property: 'fair' } }, [], "have the property 'fair'"],
  ])('rejects %j with %j', async (fields, args, message) => {
    const { code, err } = await replayPlan(fields, ...args)
    expect([code, err]).toEqual([64, expect.stringContaining(message)])
  })

  it('rejects a token that is cut off', async () => {
    const { code, err } = await command.run(['replay', 'lp1_eyJzZWVkIjoiMSIs'])
    expect([code, err]).toEqual([64, expect.stringContaining('was it cut off')])
  })
})

describe('lightcone replay with a modified plan', () => {
  it('--without reports that the property now holds, and where the runs diverge', async () => {
    const { code, out } = await command.run(['replay', token, '--without', 'fault#1'])
    expect(code).toBe(0)
    expect(out).toMatch(
      /^What if: without fault#1\n\n✓ 'balls are counted' holds in the changed run\.\npassed after /,
    )
    expect(out).toContain(
      'After 5 shared events, a different kind of event: in the old run the next event is "✂ crash n2 for 1 ms" at 20 ms, in the new ',
    )
    expect(out).toMatch(
      /\n {6}#5 .*\nold {3}#6 +20 ms {2}✂ crash n2 for 1 ms\n(old.*\n)+new {3}#6 /,
    )
  })

  it('--inject prints the token of a run that still fails', async () => {
    const args = [
      'replay',
      token,
      '--at',
      '15ms',
      '--inject',
      'crash n2 for 1 ms',
      '--without',
      'fault#1',
    ]
    const { code, out } = await command.run(args)
    expect(code).toBe(1)
    expect(out).toContain('What if: without fault#1, at 15 ms crash n2 for 1 ms')
    const changed = /npx lightcone replay (lc1_\S+)/.exec(out)![1]!
    const again = await command.run(['replay', changed])
    expect(again.code).toBe(1)
    expect(again.out).toContain('  fault#1: at 15 ms crash n2 for 1 ms\n')
  })

  it.each([
    ['--without', 'n1'],
    ['--inject', 'at 0ms crash n1'],
  ])('%s checks every property of a saved failure', { tags: 'slow' }, async (...change) => {
    const served = "eventually('served', player, (all) => all.some(({ balls }) => balls > 0))"
    const source = createScenarioSource(10).replace('{ always,', '{ always, eventually,')
    command.write('served.ts', source.replace('holds: [', `holds: [${served}, `))
    const saved = encodeToken({ ...parseToken(token), scenario: 'served.ts' })
    const { code, out } = await command.run(['replay', saved, ...change])
    expect([code, out]).toEqual([1, expect.stringContaining('✗ served')])
    expect(out).not.toContain('holds in the changed run')
  })

  it('works with a seed', async () => {
    const { code, out } = await command.run(['replay', 'ball.ts', '--seed', '1', '--without', 'n2'])
    expect(code).toBe(0)
    expect(out).toContain("✓ 'balls are counted' holds in the changed run.")
    expect(out).toContain('nodes n1 (of 2)')
  })

  it.each([
    [['--inject', 'crash n2'], 'Expected a time for each fault, such as --at 300ms'],
    [['--at', '3ms'], 'got 1 --at for 0 --inject'],
    [['--at', '3ms', '--inject', 'crush n2'], "Did you mean 'crash'?"],
    [
      ['--at', '3ms', '--inject', 'crash n7'],
      "Expected crash.node to be the name of a node (n1, n2), got 'n7'",
    ],
    [['--without', 'fault#7'], 'got fault#7; it has fault#1 alone'],
    [['--without', 'fault#1', '--until', '3ms'], 'Expected --without and --inject by themselves'],
  ])('rejects %j', async (args, message) => {
    const { code, out, err } = await command.run(['replay', token, ...args])
    expect([code, out]).toEqual([64, ''])
    expect(err).toContain(message)
  })
})

it.each([[[]], [['--expect-pass']]])(
  'replay %j does not say that an assert function passed',
  async (args) => {
    command.write('mended.ts', createScenarioSource(10, 'count'))
    const assertion = encodeToken({ ...parseToken(token), failsAssertion: true })
    const { out } = await command.run(['replay', assertion, 'mended.ts', ...args])
    expect(out).toContain('The assertion was not evaluated')
    expect(out).not.toMatch(/passed|holds/)
  },
)

describe('lightcone replay --expect-pass', () => {
  const expectPass = (...args: string[]) => command.run(['replay', ...args, '--expect-pass'])

  it('exits with 0 when it holds now, and with 1 when it fails, in the same run or another', async () => {
    command.write('mended.ts', createScenarioSource(10, 'count'))
    command.write('changed/ball.ts', createScenarioSource(15))
    command.write('renamed.ts', createScenarioSource(10).replace('balls are counted', 'all count'))
    const codes = await Promise.all(
      [
        [token, 'mended.ts'],
        [token],
        [token, 'changed'],
        ['mended.ts', '--seed', '1'],
        ['ball.ts', '--seed', '1'],
        [token, 'renamed.ts'],
      ].map(async (args) => (await expectPass(...args)).code),
    )
    expect(codes).toEqual([0, 1, 1, 0, 1, 1])
  })

  it('exits with 125 if the result cannot be determined', { tags: 'slow' }, async () => {
    command.write('broken.ts', 'export default scenario({ title: \n')
    command.write(
      'lost.ts',
      createScenarioSource(10, 'count').replace('balls are counted', 'every ball is counted'),
    )
    command.write(
      'other.ts',
      createScenarioSource(10)
        .replaceAll(/cluster\(2, player\(\)/g, 'cluster(2, player(), "p"')
        .replaceAll("'n2'", "'p2'"),
    )
    command.write('short.ts', createScenarioSource(10).replace('until:', 'events: 4, until:'))
    for (const [file, message] of [
      ['broken.ts', 'In broken.ts:'],
      [
        'lost.ts',
        "to have the property 'balls are counted' that the failure violates, among every ball is counted",
      ],
      ['other.ts', '(p1, p2)'],
      ['short.ts', ''],
      ['none.ts', 'none.ts'],
    ] as const) {
      const { code, err } = await expectPass(token, file)
      expect(err).toContain(message)
      expect(code).toBe(125)
    }
    expect((await expectPass(token.slice(0, -3))).code).toBe(125)
  })

  it('lets git find the commit that broke it, past one that does not load', {
    tags: 'slow',
  }, async () => {
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...args], {
        cwd: join(command.folder, 'repository'),
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
      })
    command.write('repository/README', 'A game')
    git('init', '-q')
    for (const [message, text] of [
      ['good', createScenarioSource(10, 'count')],
      ['faster', createScenarioSource(9, 'count')],
      ['does not load', createScenarioSource(9, '[')],
      ['loads', createScenarioSource(10, 'count')],
      ['the bug', createScenarioSource(10)],
      ['slower', createScenarioSource(12)],
    ] as const) {
      command.write('repository/ball.ts', text)
      git('add', '-A')
      git('commit', '-qm', message)
    }
    git('bisect', 'start', 'HEAD', 'HEAD~5')
    const run = ['bisect', 'run', process.execPath, command.main, 'replay', token, '--expect-pass']
    const output = git(...run)
    expect(output).toMatch(/^\w+ is the first bad commit$/m)
    expect(output).toMatch(/^ {4}the bug$/m)
    expect(git('bisect', 'log')).toMatch(/# skip: \[\w+\] does not load/)
  })
})

describe('lightcone explain', () => {
  it('explains the failure in a token', { tags: 'slow' }, async () => {
    const { code, out } = await command.run(['explain', token])
    expect(code).toBe(1)
    expect(out).toContain('needs 1 fault: at 20 ms crash n2 for 1 ms.')
    // The saved file's name replaces the token.
    expect(out).not.toContain('lc1_')
    const [, path] = /Replay: npx lightcone replay (corpus\S+)/.exec(out)!
    expect((await command.run(['replay', path!])).out).toContain('balls are counted')
  })

  it('reports a failure that no longer occurs', { tags: 'slow' }, async () => {
    command.write('mended.ts', createScenarioSource(10, 'count'))
    const { code, out } = await command.run(['explain', token, 'mended.ts'])
    expect([code, out]).toEqual([
      0,
      "'balls are counted' holds now: the failure of mended recurs neither in its run nor near it.\n",
    ])
  })
})
