import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

let command: BuiltCommand

/** A typical first scenario, with a bug that random seeds rarely find. */
const raftScenario = `
import { chaos, cluster, logClient, ms, raft, raftSafety, scenario, seconds, uniform } from 'lightcone'
export default scenario({
  title: 'A Raft cluster under chaos',
  nodes: {
    ...cluster(3, raft({ bug: 'compares-length-before-term' })),
    ...cluster(2, logClient({ servers: ['n1', 'n2', 'n3'], operations: 10 }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [chaos()],
  healAt: seconds(5),
  until: seconds(15),
  holds: [...raftSafety],
})
`

/**
 * Three nodes that count how many of them are down; with a bug that shows when two are down at
 * once.
 */
const lamps = (most: number) => `
import { always, crashes, cluster, defineNode, ms, scenario, seconds } from 'lightcone'
const lamp = defineNode<{ blinks: number; seen: number }, { type: 'blink' }, Record<never, never>, 'blink'>('lamp', {
  initial: () => ({ blinks: 0, seen: 0 }),
  persistent: ['blinks'],
  boot: (_state, ctx) => ctx.after(ms(10), 'blink'),
  on: { blink(state) { state.seen++ } },
  timeout: { blink(state, ctx) { state.blinks++; ctx.broadcast({ type: 'blink' }); ctx.after(ms(10), 'blink') } },
})
export default scenario({
  title: 'Lamps blink',
  nodes: cluster(3, lamp()),
  faults: [crashes({ every: ms(100), downFor: [ms(1), ms(100)] })],
  until: seconds(1),
  holds: [always('no lamp is ${most} blinks behind', lamp, (all) => {
    const blinks = all.map((one) => one.blinks)
    return Math.max(...blinks) - Math.min(...blinks) < ${most}
  })],
})
`

beforeAll(() => {
  command = new BuiltCommand()
  command.write('scenarios/lamps/blink.ts', lamps(100))
  command.write('scenarios/lamps/fall-behind.ts', lamps(15))
  command.write('scenarios/raft/compares-length.ts', raftScenario)
})

afterAll(() => command.remove())

const run = (...args: string[]) => command.run(['run', ...args, '--no-corpus', '--json'])

describe('lightcone run --strategy', () => {
  it('adds guided runs after the seeds, with the same results on any number of threads', {
    tags: 'slow',
  }, async () => {
    const outs = await Promise.all(
      ['1', '3'].map(async (jobs) => (await run('lamps', '--seeds', '20', '--jobs', jobs)).out),
    )
    expect(outs[0]).toMatch(/"seeds":20,.*"guidedRuns":[1-9]/)
    expect(new Set(outs).size).toBe(1)
  })

  it('gives the same results in the same order when work is split by folder', {
    tags: 'slow',
  }, async () => {
    const folders = [...'abcdefgh'].map((letter) => `room-${letter}`)
    for (const [index, folder] of folders.entries())
      for (const name of ['blink', 'more/blink'])
        command.write(`scenarios/${folder}/${name}.ts`, lamps(100 + index))
    const alone = await run(...folders, '--seeds', '3', '--jobs', '1')
    expect(alone.err).toContain('Scenarios: 16 passed')
    expect(await run(...folders, '--seeds', '3', '--jobs', '2')).toEqual(alone)
  })

  it('random runs the same seeds without guided runs', { tags: 'slow' }, async () => {
    const [random, guided] = await Promise.all([
      run('lamps/blink', '--seeds', '20', '--strategy', 'random'),
      run('lamps/blink', '--seeds', '20'),
    ])
    expect(random.out).toContain('"guidedRuns":0')
    expect(guided.out.replace(/"guidedRuns":\d+/, '"guidedRuns":0')).toBe(random.out)
  })

  it('saves a failure found by a guided run and replays it', { tags: 'slow' }, async () => {
    const found = await command.run(['run', 'raft/compares-length', '--seeds', '300'])
    expect(found.code).toBe(1)
    expect(found.out).toMatch(
      /raft\/compares-length: 'leader completeness' does not hold.*targeted faults/s,
    )
    const [, path] = /npx lightcone replay (corpus\/\S+)/.exec(found.out) ?? []
    const replayed = await command.run(['replay', path!])
    expect(replayed.code).toBe(1)
    expect(replayed.out).toContain('leader completeness is violated')
  })

  it('lists the strategies for an unknown name', async () => {
    const { code, err } = await run('--strategy', 'randm')
    expect(code).toBe(64)
    expect(err).toContain("Expected a strategy: adversary, random, got 'randm'. Did you mean")
    expect((await run('lamps/blink', '--seeds', '3', '--strategy', 'swarm')).code).toBe(64)
  })
})

describe('lightcone run --until-quiet', () => {
  it('stops when coverage saturates, after the same seeds on any number of threads', {
    tags: 'slow',
  }, async () => {
    const outs = await Promise.all(
      ['1', '3'].map(
        async (jobs) =>
          (await run('lamps/blink', '--seeds', '5000', '--until-quiet', '5%', '--jobs', jobs)).out,
      ),
    )
    expect(outs[1]).toBe(outs[0])
    const { seeds, probabilityOfNew, verdict } = JSON.parse(outs[0]!)
    expect(seeds).toBeLessThan(5_000)
    expect(probabilityOfNew).toBeLessThanOrEqual(0.05)
    expect(verdict).toBe('passed')
  })

  it('reports the probability of new coverage', { tags: 'slow' }, async () => {
    const { err } = await run('lamps/blink', '--seeds', '100', '--until-quiet')
    expect(err).toMatch(
      /lamps\/blink: 100 seeds reached \d+ abstract states; a further seed would reach a new one with a probability of about [\d.]+%, any of the next 1,000 with at most [\d.]+%/,
    )
  })

  it('takes percentages', async () => {
    const { code, err } = await run('lamps/blink', '--until-quiet', '2')
    expect(code).toBe(64)
    expect(err).toContain(
      "Expected --until-quiet to be a percentage between 0% and 100%, such as 1%, got '2'.",
    )
  })
})
