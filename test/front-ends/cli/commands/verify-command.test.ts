import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand

/** Two nodes that send each other an increment when their timers fire. */
function counting(parts: string, more = ''): string {
  return `
import { allEqual, always, cluster, eventually, defineNode, ms, scenario, seconds } from 'lightcone'
const counter = defineNode<{ value: number }, { type: 'tell' }, Record<never, never>, 'tell'>('counter', {
  initial: () => ({ value: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'tell'),
  on: { tell(state) { state.value++; ${more} } },
  timeout: { tell(state, ctx) { ctx.broadcast({ type: 'tell' }); ctx.after(ms(10), 'tell') } },
})
const below = (limit: number) =>
  always('below ' + limit, counter, (states) => states.every(({ value }) => value < limit) || limit + ' reached')
export default scenario({ title: 'Two count', nodes: cluster(2, counter()), until: seconds(1), ${parts} })
`
}

/** An infinite search that writes to standard error once it has started. */
function announcingScenario(limit: number): string {
  return counting(
    `holds: [below(${limit})], verify: {}`,
    "globalThis.begun ??= process.stderr.write('begun')",
  )
}

/** JSON output, without shrinking. */
const quick = ['--json', '--budget', '0s']

/** Returns a search's output without the fields that depend on the machine or thread count. */
function stableFields(out: string): Record<string, unknown> {
  const { took, handlerRuns, bytes, token, ...result } = JSON.parse(out) as Record<string, unknown>
  return result
}

beforeAll(() => {
  command = new BuiltCommand()
  const files: Record<string, string> = {
    'scenarios/counters/stay-low.ts': counting('holds: [below(3)], verify: { timeouts: 2 }'),
    'scenarios/counters/get-high.ts': counting('violates: [below(2)], verify: { timeouts: 2 }'),
    'scenarios/counters/without-bounds.ts': counting('holds: [below(1000)]'),
    'odd/copy.ts': `import base from '../scenarios/counters/stay-low.ts'
export default { ...base, verfy: {} }`,
    'odd/vacuous.ts': counting(
      "holds: [always('same', counter, allEqual((state) => state.valeu))], verify: { timeouts: 2 }",
    ),
    'odd/two-starts.ts': counting(
      'holds: [below(3)], verify: { initial: [{}, { n1: { value: 1 } }] }',
    ),
    'odd/one-ticks.ts': counting('holds: [below(3)], verify: { timeouts: { n1: 2 } }'),
    'odd/broken.ts': counting('holds: [below(2)], verify: { timeouts: 2 }'),
    'odd/endless.ts': counting('holds: [below(100000)], verify: {}'),
    'odd/dice.ts': `
import { always, cluster, defineNode, eventually, ms, scenario, seconds } from 'lightcone'
const die = defineNode('die', {
  initial: () => ({ sum: 0, tag: 0 }),
  operations: (options, random) => [options.drawn ? random.int(0, 9) : 0],
  boot: (_state, ctx) => ctx.after(ms(1), 'throw'),
  timeout: { throw(state, ctx) { state.sum += ctx.random.int(0, ctx.options.max); ctx.after(ms(1), 'throw') } },
})
export default scenario({ dice: 1, max: 1, limit: 999, drawn: false, goal: false }, (options) => ({
  title: 'Dice', nodes: cluster(options.dice, die(options)), until: seconds(1), diagnostics: 'error',
  verify: options.goal ? { within: ({ n1 }) => n1.sum < 2, initial: [{ n1: { tag: 7 } }] } : { timeouts: 2 },
  holds: [options.goal
    ? eventually('sum', die, ([{ sum }]) => sum > 0)
    : always('sum', die, ([{ sum }]) => sum < options.limit)],
}))`,
    'odd/telling.ts': announcingScenario(100000),
    'odd/never.ts': counting(
      `holds: [eventually('one counts to two', counter, (states) =>
        states.some(({ value }) => value > 1) || 'nobody has')], verify: { network: 'set' }`,
      'state.value = 1',
    ),
    'odd/waiting.ts': counting(
      `holds: [eventually('both are told', counter, (states) =>
        states.every(({ value }) => value > 0))], verify: { timeouts: 0 }`,
    ),
    'odd/large.ts': counting('holds: [below(33)], verify: { timeouts: 34 }'),
    'odd/loops-late.ts': counting(
      'holds: [below(1000)], verify: { timeouts: 34 }',
      'if (state.value === 34) for (;;);',
    ),
    'odd/loops.ts': counting('holds: [below(3)], verify: { timeouts: 2 }', 'for (;;);'),
  }
  for (const [path, text] of Object.entries(files)) command.write(path, text)
})

afterAll(() => command.remove())

describe('lightcone verify', () => {
  it('checks the scenarios that have bounds, and exits 0 if all pass', {
    tags: 'slow',
  }, async () => {
    const { code, out } = await command.run(['verify'])
    expect(out).toMatch(/✓ counters\/get-high {2}expected failure: 'below 2'/)
    expect(out).toMatch(
      /✓ counters\/stay-low {2}verified within its bounds \(network: unordered, timeouts: 2 at each node\)/,
    )
    expect(out).toMatch(
      /reductions: unheard, idle; to count every state and step: --without unheard --without idle/,
    )
    expect(out).not.toMatch(/without-bounds/)
    expect(code).toBe(0)
  })

  it('exits 1 with a violation that it explains, and a token that replays it', {
    tags: 'slow',
  }, async () => {
    const { code, out } = await command.run(['verify', 'odd/broken.ts'])
    expect(code).toBe(1)
    expect(out).toMatch(/✗ odd\/broken {2}violated 'below 2'/)
    expect(out).toMatch(/'below 2' is violated after 4 steps\n\n✗ below 2 .*: 2 reached/)
    expect(out).toMatch(/^ +1\. /m)
    const [, token] = /npx lightcone replay (\S+)/.exec(out)!
    const replay = await command.run(['replay', token!])
    expect(replay.out).toMatch(/below 2/)
    expect(out).toMatch(/\n\nFound by model checking\.\nReplay: .*\nDebug: .*\nKeep: .*\nViewer: /)
    const explained = await command.run(['explain', token!, '--full'])
    expect(explained.out).toMatch(
      /Counterexample \(.*\nThe given failure still fails\..*Keep: {3}commit/s,
    )
    expect(replay.code).toBe(1)
  })

  it('exits 2 and names the exhausted bound instead of reporting verified', {
    tags: 'slow',
  }, async () => {
    for (const [option, value, name] of [
      ['--depth', '4', 'depth'],
      ['--time', '300ms', 'time'],
    ] as const) {
      const { code, out } = await command.run(['verify', 'odd/endless.ts', option, value])
      expect([out, code]).toEqual([
        expect.stringMatching(`\\? odd/endless  undecided: the bound on ${name} ran out`),
        2,
      ])
      expect(out).not.toMatch(/verified/)
    }
  })

  it('prints one JSON object a scenario with --json', { tags: 'slow' }, async () => {
    const { code, out } = await command.run(['verify', '--json', 'odd/broken.ts'])
    expect(code).toBe(1)
    expect(JSON.parse(out)).toMatchObject({
      type: 'verification',
      scenario: 'odd/broken',
      verdict: 'violated',
      exhausted: null,
      reductions: ['unheard', 'idle'],
      unchanged: 0,
      violations: [
        {
          property: 'below 2',
          depth: 4,
          replays: true,
          plan: { timers: expect.any(Array) as unknown },
        },
      ],
      token: expect.stringMatching(/^lc1_/) as unknown,
    })
    const part = await command.run(['verify', '--json', 'odd/endless.ts', '--depth', '9'])
    const { verdict, levels, estimatedStates } = JSON.parse(part.out) as Record<string, unknown>
    expect([verdict, levels]).toEqual(['undecided', expect.arrayContaining([1, 2])])
    expect(estimatedStates).toBeGreaterThan(100)
    const told = await command.run(['verify', 'odd/endless.ts', '--depth', '9'])
    expect(told.out).toMatch(/; about \d+ % of an estimated [\d,]+ states; /)
  })

  it('prints a liveness counterexample with its cycle', { tags: 'slow' }, async () => {
    const { code, out } = await command.run(['verify', 'odd/never.ts'])
    expect(code).toBe(1)
    expect(out).toMatch(/✗ odd\/never {2}violated 'one counts to two'/)
    expect(out).toMatch(/never true, as the last \d+ steps can be repeated for ever: nobody has/)
    expect(out).toMatch(/ {4}and then for ever\n +\d+ {2}(timeout|deliver) n/)
    const [, token] = /npx lightcone replay (\S+)/.exec(out)!
    const replay = await command.run(['replay', token!])
    expect(replay.out).toMatch(/one counts to two/)
    expect(replay.code).toBe(1)
    const waiting = await command.run(['verify', 'odd/waiting.ts'])
    expect(waiting.out).toMatch(
      /undecided: the bound on timeouts ran out before it was clear whether 'both are told' eventually holds/,
    )
    expect(waiting.code).toBe(2)
  })

  it('uses the given search order, and reports random walks as undecided', {
    tags: 'slow',
  }, async () => {
    for (const order of ['depth', 'deepening']) {
      const { code, out } = await command.run(['verify', 'counters/stay-low', '--order', order])
      expect([out, code]).toEqual([expect.stringMatching(/✓ counters\/stay-low {2}verified/), 0])
    }
    const walked = await command.run([
      'verify',
      'counters/stay-low',
      '--order',
      'random',
      '--walks',
      '20',
    ])
    expect(walked.out).toMatch(
      /\? counters\/stay-low {2}undecided: random walks cover only part of the state space/,
    )
    expect(walked.out).toMatch(/ 20 walks: \d+ states, /)
    expect(walked.code).toBe(2)
    const broken = await command.run([
      'verify',
      'odd/endless.ts',
      '--order',
      'random',
      '--time',
      '300ms',
    ])
    expect(broken.out).toMatch(/undecided: the bound on time ran out/)
    expect(broken.code).toBe(2)
  })

  it('reports a partial result on Ctrl-C and exits 130', { tags: ['slow', 'posix'] }, async () => {
    const { code, out, err } = await command.run(['verify', 'odd/telling.ts'], {
      onStderr: (kill) => setTimeout(() => kill('SIGINT'), 500),
    })
    expect(out).toMatch(/stopped before the search was complete/)
    expect(err).toMatch(/Stopped: 1 of 1 searches ran, the last one partially/)
    expect(code).toBe(130)
  })

  it('gives the same result for a large search on several threads', { tags: 'slow' }, async () => {
    const results: unknown[] = []
    for (const jobs of ['1', '3']) {
      const { out } = await command.run(['verify', 'odd/large.ts', ...quick, '--jobs', jobs])
      const result = stableFields(out)
      expect(result).toMatchObject({ verdict: 'violated', states: expect.any(Number) as unknown })
      results.push(result)
    }
    expect(results[1]).toEqual(results[0])
  })

  it('resumes from a checkpoint on any number of threads with the same result', {
    tags: 'slow',
  }, async () => {
    const uninterrupted = await command.run(['verify', 'odd/large.ts', ...quick, '--jobs', '1'])
    const partialArgs = [
      'verify',
      'odd/large.ts',
      ...quick,
      '--states',
      '110000',
      '--checkpoint',
      'search.kept',
    ]
    const part = await command.run([...partialArgs, '--jobs', '2'])
    expect(stableFields(part.out)).toMatchObject({ verdict: 'undecided', exhausted: 'states' })
    expect(part.err).toMatch(/To resume: npx lightcone verify --resume search\.kept/)
    const runs: number[] = []
    for (const jobs of ['1', '3']) {
      // The checkpoint records the scenario.
      const rest = await command.run([
        'verify',
        '--resume',
        'search.kept',
        ...quick,
        '--jobs',
        jobs,
      ])
      expect(stableFields(rest.out)).toEqual(stableFields(uninterrupted.out))
      runs.push((JSON.parse(rest.out) as { handlerRuns: number }).handlerRuns)
    }
    // Every thread runs the handlers that it needs.
    expect(runs[1]).toBeGreaterThan(runs[0]!)
    const same = await command.run([
      'verify',
      '--resume',
      'search.kept',
      ...quick,
      '--states',
      '110000',
    ])
    expect(stableFields(same.out)).toEqual(stableFields(part.out))
  })

  it('keeps the previous checkpoint and reports the error if the disk is full', {
    tags: ['slow', 'posix'],
  }, async () => {
    const partialArgs = [
      'verify',
      'odd/large.ts',
      ...quick,
      '--jobs',
      '1',
      '--checkpoint',
      'room.kept',
    ]
    await command.run([...partialArgs, '--states', '1000'])
    const kept = command.read('room.kept')
    // The search itself still finishes.
    const further = await command.run(
      [...partialArgs, '--resume', 'room.kept', '--states', '50000'],
      {
        maxFileBlocks: 2 * Math.ceil(kept.length / 512),
      },
    )
    expect(stableFields(further.out)).toMatchObject({ verdict: 'undecided', exhausted: 'states' })
    expect(further.code).toBe(64)
    expect(further.err).toMatch(
      /^Expected to save the search in 'room\.kept', but the file size limit was reached after \d+ bytes \(EFBIG: .*\); the previous file is unchanged\. Free enough space for .*\n$/,
    )
    expect(command.read('room.kept').equals(kept)).toBe(true)
    const again = await command.run([...partialArgs, '--resume', 'room.kept', '--states', '50000'])
    expect(again.err).toMatch(/^To resume: /)
    expect(stableFields(again.out)).toEqual(stableFields(further.out))
    const nowhere = await command.run(['verify', 'odd/large.ts', '--checkpoint', 'odd'])
    expect(nowhere.err).toMatch(
      /Expected --checkpoint to name a file, got 'odd', which is a folder/,
    )
    expect(nowhere.code).toBe(64)
  })

  it('checkpoints on SIGTERM', { tags: ['slow', 'posix'] }, async () => {
    const stopped = await command.run(['verify', 'odd/telling.ts', '--checkpoint', 'ended.kept'], {
      onStderr: (kill) => setTimeout(() => kill('SIGTERM'), 500),
    })
    expect(stopped.code).toBe(130)
    expect(stopped.err).toContain('verify --resume ended.kept')
  })

  it('checkpoints on Ctrl-C, and refuses to resume if the code has changed', {
    tags: ['slow', 'posix'],
  }, async () => {
    const stopped = await command.run(
      ['verify', 'odd/telling.ts', '--checkpoint', 'endless.kept'],
      {
        onStderr: (kill) => setTimeout(() => kill('SIGINT'), 500),
      },
    )
    expect(stopped.code).toBe(130)
    const further = await command.run(['verify', '--resume', 'endless.kept', '--time', '100ms'])
    expect(further.out).toMatch(/\? odd\/telling {2}undecided: the bound on time ran out/)
    command.write('odd/telling.ts', announcingScenario(100001))
    const other = await command.run(['verify', '--resume', 'endless.kept'])
    expect(other.err).toMatch(
      /Expected the checkpoint 'endless\.kept' to be of this search, but the code of the/,
    )
    expect(other.code).toBe(64)
  })

  it('names the node whose handler hangs in a shard worker', { tags: 'slow' }, async () => {
    const { code, err } = await command.run([
      'verify',
      'odd/loops-late.ts',
      '--stall',
      '1s',
      '--jobs',
      '3',
    ])
    expect(err).toMatch(/Expected the run to finish, but n[12] has been busy/)
    expect(code).toBe(64)
  })

  it('names the node whose handler does not return', { tags: 'slow' }, async () => {
    const { code, err } = await command.run(['verify', 'odd/loops.ts', '--stall', '1s'])
    expect(err).toMatch(/Expected the run to finish, but n[12] has been busy/)
    expect(code).toBe(64)
  })

  it('--without and --with disable and enable reductions', { tags: 'slow' }, async () => {
    const steps = async (...options: string[]) => {
      const { out } = await command.run(['verify', 'counters/stay-low', '--json', ...options])
      const { verdict, states, generated } = JSON.parse(out) as Record<string, unknown>
      expect(verdict).toBe('verified')
      return { states: Number(states), generated: Number(generated) }
    }
    const usual = await steps()
    const asleep = await steps('--with', 'sleep')
    expect(asleep.states).toBe(usual.states)
    expect(asleep.generated).toBeLessThan(usual.generated)
    expect(await steps('--without', 'symmetry', '--without', 'idle')).toEqual(usual)
    const mistyped = await command.run(['verify', 'odd/broken.ts', '--without', 'symetry'])
    expect(mistyped.err).toMatch(
      /Expected --without to name a reduction: symmetry, unheard, idle, sleep, got 'symetry'. Did you mean 'symmetry'/,
    )
    expect(mistyped.code).toBe(64)
  })

  it('--step lets the user choose steps, see their effects and undo them', async () => {
    const input = ['1', '2', 's', 'b', '9', 'q'].join('\n')
    const { code, out } = await command.run(['verify', 'odd/broken.ts', '--step'], { input })
    expect(out).toMatch(/ 1 {2}timeout n1 tell\n +2 {2}timeout n2 tell\nafter 0 steps >/)
    // n1 has sent a message that can now be delivered to n2.
    expect(out).toMatch(/ 1 {2}deliver n1 → n2 \{type: "tell"\}/)
    expect(out).toMatch(/ n1 \{value: 0\}\n +n2 \{value: 0\}\nafter 2 steps >/)
    expect(out).toMatch(/There is no '9' to choose here; a number: take that step; b: back/)
    expect(out).not.toContain('initial states')
    expect(code).toBe(0)
  })

  it('--step says that it begins in the first of several initial states', async () => {
    const { out } = await command.run(['verify', 'odd/two-starts.ts', '--step'], { input: 'q' })
    expect(out).toContain('This is the first of 2 initial states.')
  })

  it('warns of a mistake in a copy, and of skipped scenarios', async () => {
    const { out, err, code } = await command.run([
      'verify',
      'odd/copy.ts',
      'counters/without-bounds',
    ])
    expect(out).toContain('[ignored-input:verfy]')
    expect(err).toContain('1 of 2 scenarios are skipped')
    expect(code).toBe(0)
  })

  it('says that a node omitted from timeouts has none', async () => {
    const { out } = await command.run(['verify', 'odd/one-ticks.ts'])
    expect(out).toContain('timeouts of n1: 2, no timeouts at other nodes')
  })

  it('is undecided if a property holds vacuously', async () => {
    const { out, code } = await command.run(['verify', 'odd/vacuous.ts'])
    expect(out).toMatch(/'same' was never exercised.*\[not-exercised:same\/view\]/)
    expect(code).toBe(2)
  })

  it('counts a property as exercised in any thread', { tags: 'slow' }, async () => {
    command.write(
      'odd/rare.ts',
      `import { defineNode, scenario, traceProperty } from 'lightcone'
const step = (bit) => (state, ctx) => {
  if (state.length === 16) return
  state.path = state.path * 2 + bit
  if (++state.length < 16) ctx.after(1, bit ? 'one' : 'zero')
  else if (state.path % 9001 === 1) ctx.output({ type: 'end', path: state.path })
}
const node = defineNode('node', {
  initial: () => ({ length: 0, path: 0 }),
  boot(_state, ctx) { ctx.after(1, 'zero'); ctx.after(1, 'one') },
  timeout: { zero: step(0), one: step(1) },
})
const holds = [0, 1, 9002, 18003, 27004, 36005, 45006].map((path) =>
  traceProperty('path ' + path, { memory: () => ({}), onOutput: (_, { value }) => value.path === path || null }))
export default scenario({ title: 'Rare outputs', nodes: { n1: node() }, until: 1e6, verify: {}, holds })`,
    )
    const { out } = await command.run(['verify', 'odd/rare.ts', '--jobs', '2', '--json'])
    expect(JSON.parse(out).warnings).toEqual([
      expect.stringMatching(/^'path 0' was never exercised/),
    ])
  })

  it('refuses a scenario without bounds, and mistyped bounds', async () => {
    const bare = await command.run(['verify', 'counters/without-bounds'])
    expect(bare.err).toMatch(/to declare bounds for verification, such as verify: \{ crashes: 1/)
    expect(bare.code).toBe(64)
    const mistyped = await command.run(['verify', 'odd/broken.ts', '--states', 'many'])
    expect(mistyped.err).toMatch(/Expected --states to be a whole number/)
    expect(mistyped.code).toBe(64)
    const alone = await command.run(['verify', 'odd/broken.ts', '--order', 'depth', '--jobs', '2'])
    expect(alone.err).toMatch(
      /Expected --jobs with --order breadth alone, got 2 with --order depth/,
    )
    expect(alone.code).toBe(64)
    for (const [options, message] of [
      [
        ['odd/broken.ts', '--order', 'depth', '--checkpoint', 'c'],
        /--resume with --order breadth alone/,
      ],
      [
        ['odd/broken.ts', 'odd/large.ts', '--checkpoint', 'c'],
        /Expected one scenario with --checkpoint/,
      ],
      [['odd/waiting.ts', '--checkpoint', 'c'], /with a liveness property/],
      [['odd/broken.ts', '--step', '--checkpoint', 'c'], /no --checkpoint or --resume with --step/],
      [
        ['odd/broken.ts', '--resume', 'odd/broken.ts'],
        /to be a checkpoint that --checkpoint has written/,
      ],
    ] as const) {
      const refused = await command.run(['verify', ...options])
      expect(refused.err).toMatch(message)
      expect(refused.code).toBe(64)
    }
    const disordered = await command.run(['verify', 'odd/broken.ts', '--order', 'breath'])
    expect(disordered.err).toMatch(
      /an order to search in: breadth, depth, deepening, random, got 'breath'. Did you mean 'breadth'/,
    )
    expect(disordered.code).toBe(64)
    const standing = await command.run(['verify', 'odd/broken.ts', '--walks', '9'])
    expect(standing.err).toMatch(
      /Expected --walks with --order random alone, got it with --order breadth/,
    )
    expect(standing.code).toBe(64)
  })
})

describe('a model with choices and parameters', () => {
  const verifyDice = (parameters: string, ...flags: string[]) =>
    command.run([
      'verify',
      'odd/dice.ts',
      ...parameters.split(' ').flatMap((each) => ['--param', each]),
      ...flags,
    ])

  it('names the choices of a counterexample, whose token has the parameters', {
    tags: 'slow',
  }, async () => {
    const { code, out } = await verifyDice('max=3 limit=6')
    expect([code, out]).toEqual([1, expect.stringContaining('timeout n1 throw  [int(0, 3): 3]')])
    const replayed = await command.run(['replay', /(?<=lightcone replay )\S+/.exec(out)![0]])
    expect(replayed.code).toBe(1)
  })

  it('says that a pass covers one drawn workload, which is no error', async () => {
    const { code, out } = await verifyDice('drawn=true')
    expect([code, out]).toEqual([0, expect.stringContaining('for the workload of seed 1 only\n')])
    expect(out).toContain('[not-explored:workload]')
  })

  it('shows the initial state of a cycle, and that its choices are not fair', async () => {
    const { out } = await verifyDice('goal=true')
    expect(out).toMatch(
      /n1 {2}\{sum: 0, tag: 7\}\n {4}and then for ever\n.*\n {2}Choices are not fair/,
    )
  })

  it('is told by run that its initial states are not used', async () => {
    const { out } = await command.run([
      'run',
      'odd/dice.ts',
      '--param',
      'goal=true',
      '--seeds',
      '2',
    ])
    expect(out).toContain('[not-explored:initial]')
  })

  it('resumes with its parameters, and on two threads finds every state', {
    tags: 'slow',
  }, async () => {
    await verifyDice('dice=3 max=20', '--depth', '1', '--checkpoint', 'dice.checkpoint')
    const resume = ['verify', '--resume', 'dice.checkpoint', '--json']
    const { out } = await command.run([...resume, '--jobs', '2'])
    // A die has 1, 21 and 41 sums after no, one and two throws.
    expect(JSON.parse(out)).toMatchObject({ verdict: 'verified', states: 63 ** 3 })
    expect((await command.run([...resume, '--param', 'dice=2'])).code).toBe(64)
  })
})
