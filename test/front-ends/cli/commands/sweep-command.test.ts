import { afterAll, beforeAll, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  command.write(
    'dice.ts',
    `
import { always, defineNode, scenario } from 'lightcone'
const player = defineNode<{ sum: number }, never, { dice: number }>('player', {
  initial: () => ({ sum: 0 }),
  boot(state, ctx) {
    for (let die = 0; die < ctx.options.dice; die++) state.sum += ctx.random.int(1, 6)
    ctx.measure('sum', state.sum)
    ctx.measure('dice', ctx.options.dice)
  },
})
export default scenario({ dice: 2, name: 'x' }, ({ dice }) => ({
  title: 'Somebody throws dice',
  nodes: { p: player({ dice }) },
  until: 1,
  holds: [always('no more than 30', player, ([one]) => one!.sum <= 30)],
}))
`,
  )
  command.write(
    'silent.ts',
    `
import { defineNode, scenario } from 'lightcone'
const node = defineNode('node', { initial: () => ({}) })
export default scenario({ nodes: 1 }, () => ({ title: 'Nothing is measured', nodes: { n: node() }, until: 1 }))
`,
  )
})

afterAll(() => command.remove())

it('prints, charts and reports the metrics for each value', async () => {
  const args = [
    'sweep',
    'dice.ts',
    '--vary',
    'dice=1..3',
    '--seeds',
    '50',
    '--measure',
    'sum',
    '--json',
  ]
  const { code, out, err } = await command.run([
    ...args,
    '--export',
    'sums.svg',
    '--report',
    'sums.html',
  ])
  expect(code).toBe(0)
  const points = out
    .trim()
    .split('\n')
    .map(
      (line) =>
        JSON.parse(line) as { parameters: object; measures: Record<string, { mean: object }> },
    )
  expect(points.map(({ parameters }) => parameters)).toEqual([
    { dice: 1 },
    { dice: 2 },
    { dice: 3 },
  ])
  expect(points[2]!.measures.dice!.mean).toEqual({ mean: 3, error: 0, seeds: 50 })
  expect(err).toMatch(/^sum\ndice +mean +median +90 % +99 %\n1 +3\.\d+ ± 0\.\d+ /)
  expect(String(command.read('sums.svg'))).toMatch(/^<svg .*<\/svg>$/s)
  expect(String(command.read('sums.html'))).toContain('<h1>Somebody throws dice</h1>')
})

it('exits with 1 if a property is violated at some value', async () => {
  const { code, out } = await command.run([
    'sweep',
    'dice.ts',
    '--vary',
    'dice=5,40',
    '--seeds',
    '5',
  ])
  expect([code, out]).toEqual([
    1,
    expect.stringContaining("With dice=40, 'no more than 30' does not hold in seed 1"),
  ])
})

it.each([
  [
    ['dice.ts'],
    'Expected --vary with a parameter and values for it, such as --vary dice=1..20, got none.',
  ],
  [['dice.ts', '--vary', 'dise=1..3'], "got 'dise'. Did you mean 'dice'?"],
  [
    ['dice.ts', '--vary', 'dice=1', '--vary', 'dice=2'],
    'Expected each parameter to be varied once',
  ],
  [
    ['dice.ts', '--vary', 'dice=1', '--measure', 'sun'],
    "(dice, sum), got 'sun'. Did you mean 'sum'?",
  ],
  [
    ['dice.ts', '--vary', 'dice=1', '--figure', 'p95'],
    'Expected --figure to be one of all, mean, median',
  ],
  [['dice.ts', '--vary', 'dice=1', '--export', 'x.png'], 'Expected --export to name an SVG file'],
  [
    ['dice.ts', '--vary', 'dice=1', '--export', 'no/x.svg'],
    'Expected --export to name a file in a folder that exists',
  ],
  [
    ['dice.ts', '--vary', 'dice=1', '--report', 'no/x.html'],
    'Expected --report to name a file in a folder that exists',
  ],
  [['silent.ts', '--vary', 'nodes=1'], "Expected 'Nothing is measured' to measure something"],
])('refuses %j', async (args, message) => {
  const { code, err } = await command.run(['sweep', ...args, '--seeds', '2'])
  expect([code, err]).toEqual([64, expect.stringContaining(message)])
})

it.for(['', 'swarm: { size: [3, 5] },'])(
  "plots the latency of a log's client: %s",
  { tags: 'slow' },
  async (swarm) => {
    command.write(
      'log.ts',
      `
import { cluster, constant, logClient, ms, raft, scenario, seconds } from 'lightcone'
export default scenario({ delay: 1, size: 3 }, ({ delay, size }) => ({
  title: 'Log',
  nodes: { ...cluster(size, raft()), client: logClient({ servers: ['n1', 'n2', 'n3'] }) },
  network: { latency: constant(ms(delay)) },
  ${swarm}
  until: seconds(3),
}))
`,
    )
    const args = ['sweep', 'log.ts', '--vary', 'delay=1,10', '--seeds', '2', '--json']
    const points = (await command.run(args)).out.trim().split('\n')
    const medians = points.map((line) => JSON.parse(line).measures['operation latency'].median.mean)
    // A round trip to the leader, and one from there to its followers.
    expect(medians).toEqual([4_000, 40_000])
  },
)

it('warns of a statistic outside its bound and is undecided with undecided runs, as replay warns that it skips one', async () => {
  command.write(
    'bounded.ts',
    `
import { defineNode, eventually, mean, scenario, sometimes } from 'lightcone'
const node = defineNode('node', {
  initial: () => ({}),
  boot: (_, ctx) => ctx.measure('size', ctx.options.size),
})
export default scenario({ size: 1 }, ({ size }) => ({
  title: 'Bounded',
  nodes: { n: node({ size }) },
  until: 1,
  reaches: [sometimes('tiny', node, () => size < 2)],
  holds: [mean('small', 'size', { below: 2 }), eventually('done', node, () => size < 9, { within: 5 })],
}))
`,
  )
  const { code, err } = await command.run(['sweep', 'bounded.ts', '--vary', 'size=1,3,9'])
  expect(code).toBe(2)
  expect((await command.run(['sweep', 'bounded.ts', '--vary', 'size=1,3'])).code).toBe(0)
  expect(err).toContain("with size=3, 'small' does not hold")
  expect(err).toMatch(/with size=9, \d+ of \d+ runs are undecided/)
  expect(err).toContain("with size=3, no seed reaches 'tiny'")
  expect(err.match(/size=1.*/g)).toEqual([
    expect.stringContaining('[identical-runs:seeds]'),
    expect.stringContaining('[not-exercised:done]'),
  ])
  const replayed = await command.run(['replay', 'bounded.ts', '--seed', '1', '--expect-pass'])
  expect(replayed.err).toContain("'small' is not checked")
})
