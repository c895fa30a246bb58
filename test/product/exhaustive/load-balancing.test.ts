import { expect, test } from 'vitest'
import {
  at,
  cluster,
  constant,
  evenly,
  minutes,
  ms,
  type NodeSpec,
  pause,
  poisson,
  scenario,
  seconds,
  simulate,
} from '../../../src/engine.ts'
import { erlangB, mg1Mean, mmc, twoChoicesMean } from '../../../src/entries/capacity.ts'
import { backend, balancer, type Policy, traffic } from '../../../src/entries/load-balancing.ts'
import { estimateMean } from '../../../src/simulator/metrics/estimate.ts'
import type { Measures } from '../../../src/simulator/metrics/series.ts'
import { itPassesScenarios } from '../../scenarios/passing-scenarios.ts'

itPassesScenarios('load-balancing', { 'every-policy-recovers-from-chaos': 500 })
itPassesScenarios('capacity', { 'scaler-settles-after-chaos': 500 })

const work = ms(10)
const network = { latency: constant(0) }

function balanced(count: number, policy: Policy): Record<string, NodeSpec> {
  const backends = cluster(count, backend())
  return { service: balancer({ servers: Object.keys(backends), policy }), ...backends }
}

const settled = (measures: Measures, name: string) => measures[name]!.between(ms(500))
const latency = (measures: Measures) => settled(measures, 'latency').mean
const four = mmc({ rate: 280, work, servers: 4 })

/** A figure of one run, and the value that the formula predicts for it. */
type Comparison = [figure: (measures: Measures) => number, formula: number]

test.each<[string, number, Record<string, NodeSpec>, Comparison[]]>([
  [
    'M/M/1, behind a random choice',
    240,
    balanced(4, 'random'),
    [[latency, mmc({ rate: 60, work }).mean]],
  ],
  [
    'M/M/4, with its 99th percentile,',
    280,
    { service: backend({ slots: 4 }) },
    [
      [latency, four.mean],
      [(measures) => settled(measures, 'latency').percentile(99), four.percentile(99)],
    ],
  ],
  [
    'M/D/1',
    70,
    { service: backend({ work }) },
    [[latency, mg1Mean({ rate: 70, work, deviation: 0 })]],
  ],
  [
    'Erlang B',
    200,
    { service: backend({ slots: 3, queue: 0 }) },
    [[(measures) => 1 - settled(measures, 'success').mean / 100, erlangB(3, 2)]],
  ],
  [
    'two choices',
    14_000,
    balanced(200, 'two-choices'),
    [[latency, twoChoicesMean({ rate: 14_000, work, servers: 200 })]],
  ],
])('%s is within the confidence interval of twenty runs', (title, rate, service, comparisons) => {
  const nodes = { users: traffic({ to: ['service'], arrivals: poisson(rate) }), ...service }
  const world = scenario({ title, nodes, network, until: Math.round(seconds(20_000) / rate) })
  const runs = Array.from(
    { length: 20 },
    (_, index) => simulate(world, { seed: index + 1 }).measures,
  )
  for (const [figure, formula] of comparisons) {
    const estimate = estimateMean(runs.map(figure))
    expect(Math.abs(estimate.mean - formula)).toBeLessThan(estimate.error!)
    expect(estimate.error).toBeLessThan(0.04 * formula)
  }
})

test.each([
  [280, false, 0],
  [160, false, 0],
  [130, false, 130],
  [280, true, 280],
])(
  'a database for 300 queries/s, offered %i with one retry (budget: %s), serves %i long after an outage',
  (rate, hasBudget, goodput) => {
    const world = scenario({
      title: 'A metastable failure',
      nodes: {
        users: traffic({ to: ['lb'], arrivals: evenly(rate) }),
        lb: balancer({
          servers: ['db'],
          timeout: seconds(1),
          retry: { attempts: 2 },
          ...(hasBudget && { budget: {} }),
        }),
        db: backend({ work: ms(100), slots: 30, dropsExpired: false }),
      },
      network,
      faults: [at(seconds(1), pause('db', { lasts: seconds(10) }))],
      until: minutes(3),
    })
    expect(simulate(world, { seed: 1 }).measures.goodput!.between(seconds(170)).mean).toBeCloseTo(
      goodput,
      0,
    )
  },
)
