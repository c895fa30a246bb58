import { expect, it } from 'vitest'
import {
  defineNode,
  mean,
  ms,
  percent,
  percentile,
  scenario,
  simulate,
} from '../../../src/engine.ts'
import { evaluateBatch } from '../../../src/search/campaign/batch-verdict.ts'
import { Campaign } from '../../../src/search/campaign/campaign.ts'
import { listKeys } from '../kernel/emitted-diagnostics.ts'

const check = (property: ReturnType<typeof mean>, values: readonly number[]) =>
  property.judge!(values, 'µs')
const near = mean('as the formula says', 'latency', { near: ms(20), within: percent(5) })

it('holds where the whole confidence interval is within the bound, and is violated where all of it is outside', () => {
  expect(check(near, [19_900, 20_000, 20_100, 20_000])).toEqual({
    answer: 'holds',
    estimate: { mean: 20_000, error: expect.closeTo(129.9, 0), seeds: 4 },
    sentence: "the mean of 'latency' is 20 ms ± 130 µs, expected within 5 % of 20 ms",
  })
  expect(check(near, [30_000, 30_100, 29_900])).toMatchObject({ answer: 'violated' })
  expect(check(near, [19_000, 25_000, 20_000])).toMatchObject({
    answer: 'undecided',
    sentence: expect.stringContaining('more seeds or longer runs may decide it'),
  })
})

it('is undecided with one seed', () => {
  expect(check(near, [20_000])).toMatchObject({
    answer: 'undecided',
    sentence: expect.stringContaining('in one run, which decides nothing'),
  })
  expect(check(near, [])).toMatchObject({ answer: 'undecided', estimate: null })
})

it('includes the limit, except in above: 0', () => {
  const answer = (above, value) => check(mean('hits', 'hit', { above }), [value, value]).answer
  expect([answer(1, 1), answer(0, 0.01), answer(0, 0)]).toEqual(['holds', 'holds', 'violated'])
})

it('supports one-sided bounds', () => {
  const below = percentile('quick', 'latency', 99, { below: ms(50) })
  const above = percentile('slow', 'latency', 50, { above: ms(50), at: 'n1' })
  const values = [40_000, 41_000, 39_000]
  expect(check(below, values)).toMatchObject({
    answer: 'holds',
    sentence: expect.stringMatching(
      /^the 99th percentile of 'latency' is .*, expected below 50 ms$/,
    ),
  })
  expect(check(above, values)).toMatchObject({
    answer: 'violated',
    sentence: expect.stringMatching(/^the median of 'latency' at n1 is /),
  })
})

it.each([
  [() => mean('m', 'x', {} as never), "Expected 'm' to have one bound, such as { below: ms(50) }"],
  [() => mean('m', 'x', { below: 1, above: 2 } as never), 'to have one bound'],
  [() => mean('m', 'x', { below: Number.NaN }), 'to be a number, got NaN'],
  [() => mean('m', 'x', { near: 0 }), 'to be near a value other than 0'],
  [
    () => percentile('p', 'x', 0, { below: 1 }),
    "Expected percentile('p', 'x', percent, …) with percent above 0",
  ],
])('rejects an invalid argument: %s', (make, message) => {
  expect(make).toThrow(message)
})

const recorder = defineNode('recorder', {
  initial: () => ({}),
  boot(_state, ctx) {
    for (const value of ctx.options.values) ctx.measure('latency', value)
  },
})

it.each([
  [10, 'holds', 'holds'],
  [40, 'holds', 'violated'],
  [40, 'violates', 'violated'],
])('holds each variant of a swarm to its own bound (%i, %s)', (fastLatency, list, answer) => {
  const subject = scenario({ isFast: false }, ({ isFast }) => ({
    title: 'Swarm',
    swarm: { isFast: [false, true] },
    nodes: { a: recorder({ values: [isFast ? fastLatency : 40] }) },
    until: 10,
    [list]: [mean('in time', 'latency', { below: isFast ? 20 : 50 })],
  }))
  const campaign = new Campaign(subject)
  campaign.runSeeds(Array.from({ length: 20 }, (_, seed) => seed))
  expect(evaluateBatch(subject, campaign.batch).statisticalVerdicts['in time'].answer).toBe(answer)
})

it.each([
  ['one slow sample', [9], 1],
  ['one fast sample', [1], 0],
  ['enough samples', Array(100).fill(9), 0],
])(
  'warns of a run outside the bound that is too short for a percentile: %s',
  (_name, values, count) => {
    const holds = [percentile('in time', 'latency', 99, { below: 5 })]
    const run = simulate(
      scenario({ title: 'Short', nodes: { a: recorder({ values }) }, until: 10, holds }),
      {
        seed: 1,
      },
    )
    expect(listKeys(run.diagnostics)).toEqual(
      Array(count).fill('checker-assumption:in time/samples'),
    )
  },
)
