import { resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'

/** Two nodes count each other's messages. One mutant of their helper loops forever. */
const protocol = `
import { defineNode, ms } from 'lightcone'
export const counter = defineNode<{ value: number }, { type: 'tell' }, Record<never, never>, 'tell'>('counter', {
  initial: () => ({ value: 0 }),
  persistent: ['value'],
  boot: (_state, ctx) => ctx.after(ms(10), 'tell'),
  on: {
    tell(state) {
      state.value = next(state.value)
    },
  },
  timeout: {
    tell(state, ctx) {
      if (state.value < 5) ctx.broadcast({ type: 'tell' })
    },
  },
})
function next(value: number): number {
  let sum = value
  while (sum <= value) sum++
  return sum
}
export const unused = (value: number) => value > 3
`

function counting(limit: number, faults = ''): string {
  return `
import { always, chaos, cluster, scenario, seconds } from 'lightcone'
import { counter } from './counter.ts'
export default scenario({
  title: 'Two count', nodes: cluster(2, counter()), until: seconds(1), faults: [${faults}],
  holds: [always('each is told once', counter, (states) => states.every(({ value }) => value < ${limit}))],
})
`
}

/** Nodes share a module-level cache. */
const cachingProtocol = `
import { always, cluster, defineNode, scenario, seconds } from 'lightcone'
const known = new Map<number, number>()
const square = (value: number) => known.get(value) ?? workedOut(value)
const node = defineNode<{ value: number }, never, Record<never, never>>('node', {
  initial: () => ({ value: 0 }),
  boot(state) {
    state.value = square(2)
  },
  on: {},
})
function workedOut(value: number): number {
  const result = value * value
  known.set(value, result)
  return result
}
export default scenario({
  title: 'Two squared', nodes: cluster(2, node()), until: seconds(1),
  holds: [always('it is four', node, (states) => states.every(({ value }) => value === 0 || value === 4))],
})
`

/** A node ticks until its count is reached. Without that bound, a run has a billion events. */
const tickingProtocol = `
import { always, cluster, defineNode, scenario, seconds } from 'lightcone'
const node = defineNode<{ ticks: number }, never, Record<never, never>, 'tick'>('node', {
  initial: () => ({ ticks: 0 }),
  boot: (_state, ctx) => ctx.after(1, 'tick'),
  on: {},
  timeout: {
    tick(state, ctx) {
      if (++state.ticks < TICKS) ctx.after(1, 'tick')
    },
  },
})
const create = () => ({
  title: 'One ticks', nodes: cluster(1, node()), until: seconds(1000),
  holds: [always('it counts up', node, (states) => states.every(({ ticks }) => ticks >= 0))],
})
export default SCENARIO
`

/** A placement that hashes nothing: the key's number selects the primary. */
const placement = `
import { placementSuite } from 'lightcone/conformance'
export default placementSuite((members) => (key, replicas) => {
  const sorted = members.toSorted()
  const first = Number(key.slice(5)) % sorted.length
  return [...sorted.slice(first), ...sorted.slice(0, first)].filter((_, at) => at < replicas)
}, { except: ['minimal movement'] })
`

let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  command.write('counting/counter.ts', protocol)
  command.write('counting/two-count.ts', counting(2))
  command.write('counting/broken.ts', counting(1))
  command.write('counting/unrelated.txt', '')
})

afterAll(() => command.remove())

const quick = ['--seeds', '3', '--jobs', '1', '--stall', '500ms']

describe('lightcone mutate', () => {
  it('lists the surviving mutants of an imported protocol by line', { tags: 'slow' }, async () => {
    const { code, out } = await command.run(['mutate', 'counting/two-count.ts', ...quick])
    expect(out).toMatchInlineSnapshot(`
      "Survived (the trace changed, but no property failed):
        counting/counter.ts:6   ctx.after(ms(10), 'tell')  →  (removed)
        counting/counter.ts:9   state.value = next(state.value)  →  (removed)
        counting/counter.ts:14  state.value < 5  →  false
        counting/counter.ts:14  ctx.broadcast({ type: 'tell' })  →  (removed)
        counting/counter.ts:20  sum <= value  →  false
        counting/counter.ts:20  sum <= value  →  sum < value

      Survived (no trace changed):
        counting/counter.ts:14  state.value < 5  →  true
        counting/counter.ts:14  state.value < 5  →  state.value <= 5

      No coverage:
        counting/counter.ts:5

      1 of 10 mutants killed (10%); 6 survived with a changed trace, 2 with no change; 1 had no coverage
      "
    `)
    expect(code).toBe(0)
  })

  it('gives the same results on any number of threads, and reports what killed each mutant', {
    tags: 'slow',
  }, async () => {
    const args = ['mutate', 'counting/two-count.ts', ...quick, '--json']
    const [one, two] = [await command.run(args), await command.run([...args, '--jobs', '2'])]
    const told = one.out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(two.out).toBe(one.out)
    expect(told.filter(({ status }) => status === 'killed')).toMatchInlineSnapshot(`
      [
        {
          "by": "it has been busy with one event for over 0.5 s; does its handler, or a property, loop for ever?",
          "changed": null,
          "location": "counting/counter.ts:20",
          "original": "sum++",
          "scenario": "counting/two-count",
          "seed": 1,
          "status": "killed",
          "type": "mutant",
        },
      ]
    `)
  })

  it.each([
    ['the minimum', 3, 'scenario(create())', 100_000],
    // The boot is an event too.
    ['100 times the baseline', 1_499, 'scenario(create())', 150_000],
    [
      'the minimum in a swarm test',
      3,
      'scenario({ size: 0 }, () => ({ ...create(), swarm: { size: [1, 2] } }))',
      100_000,
    ],
  ])('kills a flood of events at %s', { tags: 'slow' }, async (_name, ticks, scenario, limit) => {
    const source = tickingProtocol.replace('TICKS', `${ticks}`).replace('SCENARIO', scenario)
    command.write('ticking/ticker.ts', source)
    const { out } = await command.run(['mutate', 'ticking/ticker.ts', ...quick, '--json'])
    expect(out).toMatch(new RegExp(`"changed":"true","status":"killed".*after ${limit} events`))
    // One more tick is no flood.
    expect(out).toMatch(/"changed":"\+\+state.ticks <= \d+","status":"(?!killed)/)
  })

  it('mutates code whose result is cached at module level', { tags: 'slow' }, async () => {
    command.write('keeping/square.ts', cachingProtocol)
    const { out } = await command.run(['mutate', 'keeping/square.ts', ...quick, '--json'])
    expect(out).toMatch(/"original":"value \* value","changed":"value \/ value","status":"killed"/)
  })

  it('mutates a placement in its suite, but not the checks', { tags: 'slow' }, async () => {
    command.write('placing/modulo.ts', placement)
    const args = ['mutate', 'placing/modulo.ts', '--seeds', '1', '--jobs', '1', '--json']
    const lines = (await command.run(args)).out.trim().split('\n')
    const mutants = lines.map((line) => JSON.parse(line)).filter(({ type }) => type === 'mutant')
    expect(mutants).toContainEqual(
      expect.objectContaining({ changed: 'at <= replicas', by: 'distinct replicas' }),
    )
    expect(mutants.filter(({ location }) => !location.startsWith('placing/'))).toEqual([])
  })

  it('also adds guided runs if the scenario has random faults', { tags: 'slow' }, async () => {
    command.write('counting/under-chaos.ts', counting(100, 'chaos()'))
    const { code, out } = await command.run(['mutate', 'counting/under-chaos.ts', ...quick])
    expect(out).toMatch(/of 10 mutants killed/)
    expect(code).toBe(0)
  })

  it('runs only the selected files, lines or sample', { tags: 'slow' }, async () => {
    const mutate = async (...extraArgs: string[]) => {
      const { out } = await command.run(['mutate', 'counting/two-count.ts', ...quick, ...extraArgs])
      return out.trim().split('\n').at(-1)
    }
    expect(await mutate('--only', 'counter.ts:9,counting/counter.ts:6')).toMatch(/^0 of 2 mutants/)
    expect(await mutate('--sample', '4')).toMatch(/of 4 mutants/)
    expect(await mutate('--only', 'counter.ts', '--sample', '20')).toMatch(/of 10 mutants/)
  })

  it.each([
    [
      ['--only', 'unter.ts'],
      /^Expected --only to name files or lines .* such as counting\/counter.ts:\d+, got 'unter.ts'/,
    ],
    [['--sample', '0'], /^Expected --sample to be a number of mutants, 1 or more, got '0'/],
  ])('exits 64 for %j', { tags: 'slow' }, async (extraArgs, message) => {
    const { code, err } = await command.run([
      'mutate',
      'counting/two-count.ts',
      ...quick,
      ...extraArgs,
    ])
    expect(err).toMatch(message)
    expect(code).toBe(64)
  })

  it('exits with 1 if the baseline violates a property', { tags: 'slow' }, async () => {
    const { code, err } = await command.run(['mutate', 'counting/broken.ts', ...quick])
    expect(err).toMatch(/fails without mutations, in seed 1 \(each is told once\)/)
    expect(code).toBe(1)
  })

  it('mutates only the built-in system whose entry point is named', { tags: 'slow' }, async () => {
    const scenario = resolve('scenarios/lease-lock/swarm-test.ts')
    const { out } = await command.run([
      ...['mutate', 'lightcone/lease-lock', scenario],
      ...['--seeds', '1', '--sample', '3', '--jobs', '1', '--json'],
    ])
    // The lock is built on Raft, which is not mutated.
    expect(out.match(/systems\/lease-lock\//g)).toHaveLength(3)
  })

  it('mutates the client library of a built-in system', { tags: 'slow' }, async () => {
    const { out } = await command.run([
      ...['mutate', 'lightcone/caching', resolve('scenarios/caching/swarm-test.ts')],
      ...['--seeds', '1', '--only', 'web-server.ts', '--sample', '8', '--jobs', '1', '--json'],
    ])
    expect(JSON.parse(out.trim().split('\n').at(-1)).killed).toBeGreaterThan(0)
  })

  it('exits 64 for an entry point without scenarios', async () => {
    const { code, err } = await command.run(['mutate', 'lightcone/kafka'])
    expect(err).toContain('Expected the scenarios that test lightcone/kafka')
    expect(code).toBe(64)
  })

  it('exits 64 for a protocol that no scenario imports', async () => {
    command.write('alone/counter.ts', protocol)
    const { code, err } = await command.run(['mutate', 'alone/counter.ts'])
    expect(err).toMatch(
      /^Expected a scenario, or a protocol that a scenario .* imports, got alone\/counter.ts/,
    )
    expect(code).toBe(64)
  })
})
