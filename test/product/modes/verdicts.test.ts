// Each reason not to pass, and each exception, in each front end.

import * as fc from 'fast-check'
import * as lightcone from 'lightcone'
import { check, plans } from 'lightcone/fast-check'
import { simulated } from 'lightcone/inline'
import { raftInvariants, raftSafety } from 'lightcone/raft'
import { testSuite } from 'lightcone/vitest'
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { decideCampaign } from '../../../src/search/campaign/verdict.ts'
import { areShippedTogether, shippedList } from '../../../src/simulator/properties/shipped-list.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import { createCase } from './verdict-cases.ts'

const { registerModel, simulate, verify, withParameters } = lightcone

type Expected = 'passed' | 'failed' | 'undecided'
type FrontEnd = 'run' | 'merge' | 'sweep' | 'toUphold' | 'check' | 'assert' | 'verify'

interface Row {
  readonly name: string
  /** With enough seeds, with two, and with one named seed. */
  readonly verdicts: readonly [Expected, Expected, Expected]
  /** The key under `diagnostics` that accepts it. */
  readonly key?: string
  /** The documented differences, for any number of seeds; `null` if it cannot take the scenario. */
  readonly except?: Partial<Record<FrontEnd, Expected | null>>
}

const always = (verdict: Expected) => [verdict, verdict, verdict] as const
const withEnoughSeeds = ['undecided', 'passed', 'passed'] as const
const unlessNamed = ['undecided', 'undecided', 'passed'] as const

const rows: readonly Row[] = [
  { name: 'nothing wrong', verdicts: always('passed') },
  { name: 'an ignored broadcast', verdicts: always('passed') },
  { name: 'an idle fault beside another', verdicts: always('passed'), except: { verify: null } },
  { name: 'an expected violation', verdicts: always('passed') },
  { name: 'no property', verdicts: always('passed'), except: { toUphold: 'undecided' } },
  { name: 'a violation', verdicts: always('failed') },
  { name: 'a handler that throws', verdicts: always('failed') },
  {
    name: 'an expected violation that never occurs',
    verdicts: always('failed'),
    except: { sweep: 'passed' },
  },
  { name: 'a goal that is never reached', verdicts: always('failed'), except: { sweep: 'passed' } },
  {
    name: 'a statistic outside its bound',
    verdicts: always('failed'),
    except: { sweep: 'passed', check: 'passed', assert: 'passed', verify: null },
  },
  {
    name: 'runs that reach the event limit',
    verdicts: always('undecided'),
    except: { verify: null },
  },
  { name: 'an idle property', verdicts: withEnoughSeeds, key: 'not-exercised:idle' },
  { name: 'only an idle property', verdicts: unlessNamed, key: 'not-exercised:idle' },
  { name: 'no completed operation', verdicts: unlessNamed, key: 'not-exercised:linearizability' },
  {
    name: 'a goal that holds only at first',
    verdicts: withEnoughSeeds,
    key: 'not-exercised:balanced',
    except: { verify: null },
  },
  { name: 'an empty view', verdicts: withEnoughSeeds, key: 'not-exercised:rises/view' },
  { name: 'nodes without work', verdicts: unlessNamed, key: 'not-exercised:handlers' },
  {
    name: 'an end before the first timer',
    verdicts: unlessNamed,
    key: 'not-exercised:one leader/until',
    except: { verify: null },
  },
  {
    name: 'a renamed field',
    verdicts: withEnoughSeeds,
    key: 'suspicious-code:small/sum',
    except: { verify: null },
  },
  { name: 'a field that is rare and brief', verdicts: always('passed') },
  { name: 'a predicate that probes for fields', verdicts: always('passed') },
  { name: 'a misspelt handler', verdicts: unlessNamed, key: 'unhandled-message:counter/pong' },
  { name: 'a primitive memory', verdicts: always('undecided'), key: 'suspicious-code' },
  { name: 'clients without operations', verdicts: unlessNamed, key: 'not-exercised:operations' },
  { name: 'one client without operations', verdicts: always('passed') },
  {
    name: 'no injected fault',
    verdicts: withEnoughSeeds,
    key: 'not-exercised',
    except: { verify: null },
  },
]

const command = new BuiltCommand()
afterAll(() => command.remove())
let fileCount = 0

async function runCommand(name: string, levels, ...commands: ((file: string) => string[])[]) {
  const file = `case-${++fileCount}.js`
  const args = JSON.stringify([name, levels ?? {}]).slice(1, -1)
  command.write(
    file,
    `import * as library from 'lightcone'\nexport default (${createCase})(library, ${args})`,
  )
  let code = -1
  for (const getArguments of commands) code = (await command.run(getArguments(file))).code
  return ['passed', 'failed', 'undecided'][code]
}

/** A test can only be green or red. */
function isGreen(test: () => void): boolean {
  try {
    test()
    return true
  } catch (error) {
    if (error instanceof lightcone.UsageError || error instanceof TypeError) throw error
    return false
  }
}

const sizes = [20, 2, [7, 7]] as const
type Size = (typeof sizes)[number]
const formatSize = (size: Size) => (typeof size === 'number' ? `${size}` : size.join('..'))
const create = (name: string, levels?: object) => createCase(lightcone, name, levels)
const quick = { corpus: false, budget: 0 } as const

const frontEnds: Record<
  FrontEnd,
  { sizes: number; decide(name: string, size: Size, levels?: object): unknown }
> = {
  run: {
    sizes: 3,
    decide: (name, size, levels) =>
      runCommand(name, levels, (file) => ['run', file, '--no-corpus', '--seeds', formatSize(size)]),
  },
  merge: {
    sizes: 2,
    decide: (name, size, levels) =>
      runCommand(
        name,
        levels,
        ...[1, 2].map((shard) => (file) => [
          'run',
          file,
          '--no-corpus',
          '--seeds',
          formatSize(size),
          '--shard',
          `${shard}/2`,
          '--part',
          `${file}.${shard}.jsonl`,
        ]),
        (file) => ['merge', `${file}.1.jsonl`, `${file}.2.jsonl`, '--no-corpus'],
      ),
  },
  sweep: {
    sizes: 2,
    decide: (name, size, levels) =>
      runCommand(name, levels, (file) => [
        'sweep',
        file,
        '--vary',
        'size=1,2',
        '--seeds',
        formatSize(size),
      ]),
  },
  toUphold: {
    sizes: 3,
    decide: (name, seeds, levels) =>
      isGreen(() => expect(create(name, levels)).toUphold({ ...quick, seeds })),
  },
  check: {
    sizes: 2,
    decide: (name, runs, levels) =>
      isGreen(() => check(create(name, levels), { ...quick, seed: 1, runs: runs as number })),
  },
  assert: {
    sizes: 1,
    decide: (name, runs, levels) =>
      isGreen(() =>
        check(create(name, levels), {
          ...quick,
          seed: 1,
          runs: runs as number,
          assert: () => true,
        }),
      ),
  },
  verify: {
    sizes: 1,
    decide(name, _size, levels) {
      const { verdict } = verify(create(name, levels))
      return { verified: 'passed', shown: 'passed', violated: 'failed', undecided: 'undecided' }[
        verdict
      ]
    },
  },
}

describe.for(Object.keys(frontEnds) as FrontEnd[])('%s', (frontEnd) => {
  const { decide, sizes: sizeCount } = frontEnds[frontEnd]
  const isCommand = ['run', 'merge', 'sweep'].includes(frontEnd)
  const isTest = ['toUphold', 'check', 'assert'].includes(frontEnd)
  const toResult = (verdict: Expected) => (isTest ? verdict === 'passed' : verdict)

  for (const { name, verdicts, key, except = {} } of rows) {
    if (except[frontEnd] === null) continue
    it(`decides on ${name}`, { tags: isCommand ? ['slow'] : [] }, async () => {
      for (const [index, size] of sizes.slice(0, sizeCount).entries()) {
        // A few samples leave a statistic open.
        if (index > 0 && name.includes('statistic')) break
        const expected = except[frontEnd] ?? verdicts[index]!
        expect(await decide(name, size), formatSize(size)).toBe(toResult(expected))
      }
      if (key) expect(await decide(name, sizes[0], { [key]: 'off' })).toBe(toResult('passed'))
    })
  }
})

describe.for([
  ['every profile leaves a property idle', 'none', {}, true],
  ['one profile exercises a property', 'some', {}, false],
  ['an idle property is accepted', 'none', { 'not-exercised:idle': 'off' }, false],
] as const)('testSuite, if %s', ([, activeProfile, diagnostics, isUndecided]) => {
  const { nodes, holds, until } = create('nothing wrong')
  const suite = lightcone.scenario({ faults: 'some' }, ({ faults }) => {
    const observe = () => (faults === activeProfile ? true : null)
    const idle = lightcone.alwaysWithMemory('idle', nodes.counter, () => ({}), observe)
    const swarm = { faults: ['some', 'all'] }
    return { title: 'Suite', nodes, until, holds: [...holds, idle], swarm, diagnostics }
  })
  // The test of the last profile answers for all.
  const errors: string[] = []
  beforeEach(({ task }) => {
    Object.assign(task, { fails: isUndecided && task.name.endsWith('=all') })
  })
  afterEach(({ task }) => {
    errors.push(...(task.result?.errors ?? []).map(({ message }) => message))
  })
  testSuite(suite, { seeds: 20, corpus: false })
  afterAll(() => {
    expect(errors).toHaveLength(Number(isUndecided))
    for (const error of errors)
      expect(error).toMatch(/All fault profiles together.*not-exercised:idle/s)
  })
})

it('a search whose bounds exclude every step is undecided', () => {
  const { verdict, diagnostics } = verify({ ...create('nothing wrong'), verify: { timeouts: 0 } })
  expect(verdict).toBe('undecided')
  expect(listKeys(diagnostics!)).toContain('not-exercised:handlers')
})

describe('an inline test', () => {
  const idle = lightcone.traceProperty('idle', { memory: () => null, onOutput: () => true })
  const run = (options) =>
    simulated({ corpus: false, holds: [idle, lightcone.noCrash], ...options }, () =>
      expect(1).toBe(1),
    )

  it('is undecided if a listed property is idle, unless it accepts that', {
    tags: 'slow',
  }, async () => {
    await expect(run({ seeds: 20 })).rejects.toThrow(
      /'idle' was never exercised.*not-exercised:idle/s,
    )
    await run({ seeds: 20, diagnostics: { 'not-exercised:idle': 'off' } })
  })

  it('with few seeds must have checked something, but not with one named seed or a shard', {
    tags: 'slow',
  }, async () => {
    await run({ seeds: 2 })
    await expect(run({ seeds: 2, holds: [idle] })).rejects.toThrow('never exercised')
    await run({ seed: 7, holds: [idle] })
    await run({ seeds: 40, shard: '1/2', holds: [idle] })
  })

  it('may check a history that is empty in some runs', { tags: 'slow' }, () =>
    simulated({ corpus: false, seeds: 2 }, () => expect([]).toBeLinearizable(registerModel())),
  )
})

function listErrors(scenario, seedCount = 20) {
  const { batch } = runCampaign(scenario, { seeds: listSeeds(1, seedCount), firstGuidedRun: null })
  return listKeys(
    decideCampaign(scenario, batch).diagnostics.filter(({ level }) => level === 'error'),
  )
}

describe('an idle property', () => {
  const subject = create('an idle property')

  it('is an error from 20 seeds on, or from the number that the scenario declares', () => {
    const counts = [
      [undefined, 19],
      [undefined, 20],
      [30, 29],
      [3, 3],
    ]
    expect(counts.map(([seeds, count]) => listErrors({ ...subject, seeds }, count).length)).toEqual(
      [0, 1, 0, 1],
    )
  })

  it('of a shipped list is a warning only if another of that list was exercised', () => {
    const { holds, ...parts } = create('an idle property')
    shippedList('idle alone', [holds[1]])
    expect(listErrors({ ...parts, holds })).toEqual(['not-exercised:idle'])
    shippedList('both', holds)
    expect(listErrors({ ...parts, holds })).toEqual([])
    for (const list of [raftSafety, raftInvariants])
      expect(areShippedTogether(list[0]!, list.at(-1)!)).toBe(true)
  })

  it('is a warning if a parameter is fixed that seeds would draw, but not for another', () => {
    expect(
      listErrors(withParameters({ ...subject, swarm: { size: [1, 2] } }, { size: 2 })),
    ).toEqual([])
    expect(listErrors(withParameters(subject, { size: 2 }))).toEqual(['not-exercised:idle'])
  })

  it('is undecided in the verdicts of a search', () => {
    expect(verify(subject).verdicts).toEqual({ 'at most 2': 'verified', idle: 'undecided' })
  })
})

describe('check', () => {
  const options = { ...quick, seed: 1, runs: 20 }

  it.for(['a goal that is never reached', 'an expected violation that never occurs'])(
    'accepts %s with constrained plans, or fewer than the scenario declares',
    (name) => {
      const subject = create(name)
      check(subject, { ...options, plan: plans(subject).filter(() => true) })
      check(subject, { ...options, plan: plans(subject, { operations: {} }) })
      check({ ...subject, seeds: 21 }, options)
      expect(() => check(subject, { ...options, plan: plans(subject) })).toThrow(
        /was not reached|but held/,
      )
    },
  )

  it('makes more plans before it fails a few for a missed goal', () => {
    const node = lightcone.defineNode('node', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.note(ctx.random.chance(1, 20) ? 'rare' : 'usual'),
    })
    const reaches = [lightcone.sometimes('rare')]
    const subject = lightcone.scenario({ title: 'Rare', nodes: { a: node() }, until: 1, reaches })
    for (const seed of [1, 2, 3]) check(subject, { ...quick, seed, runs: 1 })
    const missed = create('a goal that is never reached')
    expect(() => check(missed, { ...options, runs: 5 })).toThrow('not reached in 100 seeds')
    expect(() => check(missed, options)).toThrow('not reached in 20 seeds')
  })

  it('is undecided if assert sees only nodes without work', () => {
    const subject = { ...create('nodes without work'), holds: [] }
    expect(() => check(subject, { ...options, assert: () => true })).toThrow(
      'may have no operations',
    )
  })

  it('accepts plans that leave the faults out', () => {
    const subject = create('no injected fault')
    check(subject, { ...options, plan: plans(subject, { faults: fc.constant([]) }) })
  })

  it('accepts a violation only in a run that assert skips', () => {
    const holds = [
      lightcone.traceProperty('early', { memory: () => null, atEnd: () => count % 2 === 1 }),
    ]
    let count = 0
    const subject = { ...create('nothing wrong'), holds }
    check(subject, {
      ...options,
      assert: ({ verdict }) => {
        count++
        fc.pre(verdict === 'passed')
      },
    })
    expect(() => check(create('a violation'), { ...options, assert: () => true })).toThrow(
      'at most 1 is violated',
    )
  })

  it('needs one history that its assert could reject', () => {
    let count = 0
    const matchSome = ({ history }) =>
      expect(count++ === 3 ? history : []).toBeLinearizable(registerModel())
    check(create('nothing wrong'), { ...options, assert: matchSome })
    expect(() => check(create('nothing wrong'), { ...options, assert: matchSome })).toThrow(
      'not-exercised:history',
    )
  })
})

describe('toBeLinearizable', () => {
  const match = (received, options?) => () =>
    expect(received).toBeLinearizable(registerModel(), options)
  const runOf = (name: string) => simulate(create(name), { seed: 1 })

  it('is undecided without a completed operation, unless that is accepted', () => {
    expect(match([])).toThrow(/the history is empty.*not-exercised:history/)
    expect(match(runOf('no completed operation'))).toThrow('no operation of the 2')
    match([], { diagnostics: { 'not-exercised:history': 'off' } })()
    match(runOf('nothing wrong'))()
  })

  it('is undecided if a violation cut the history short', () => {
    expect(match(runOf('a violation'))).toThrow('not-checked:history')
  })

  it('accepts an empty history among generated plans', async () => {
    const subject = create('no completed operation')
    const [plan] = await fc.sample(plans(subject), { numRuns: 1, seed: 1 })
    match(simulate(subject, { plan }))()
    // The test would be undecided at its end if all its histories were empty.
    match(runOf('nothing wrong'))()
  })
})

describe('a parameter of a copy with its own nodes', () => {
  const node = lightcone.defineNode('node', { initial: () => ({}) })
  const base = lightcone.scenario(
    { servers: 3, size: 1, until: 5 },
    ({ servers, size, until }) => ({
      title: 'Servers',
      nodes: lightcone.cluster(servers, node({ size, draw: () => size })),
      until,
    }),
  )
  const copy = { ...base, nodes: { ...base.nodes } }

  it.for([{ servers: 5 }, { servers: 2 }, { size: 2 }])(
    'is refused if %j would change them',
    (values) => {
      expect(() => withParameters(copy, values)).toThrow('has its own nodes')
    },
  )

  it('is accepted if it changes something else, or the copy has the change', () => {
    expect(withParameters(copy, { until: 9 }).until).toBe(9)
    const { nodes } = withParameters(base, { servers: 5 })
    expect(withParameters({ ...base, nodes }, { servers: 5 }).nodes).toBe(nodes)
  })
})
