import {
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  ms,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { eachKeyHasOneRange, placementDriver, rangeClient, rangeStore } from 'lightcone/ranges'

const stores = ['s1', 's2', 's3'] as const
const driver = 'driver'
const bug = 'reads-while-it-is-taken-over'
const workload = keyValueWorkload({ keys: 2 })
// A read-only client keeps its stale route for as long as its reads are served.
const reads: typeof workload = {
  name: 'reads',
  next: () => ({ f: 'read', key: 'k2' }),
  isRead: () => true,
}

export default scenario({
  title:
    'The leader of a merged-away range serves lease reads while the range that absorbed it accepts writes',
  nodes: {
    ...cluster(3, rangeStore({ driver, splits: ['k2'], reads: 'lease', bug }), 's'),
    driver: placementDriver({
      stores,
      steps: [
        { at: ms(600), type: 'lead', key: 'k1', to: 's1' },
        { at: ms(600), type: 'lead', key: 'k2', to: 's2' },
        { at: seconds(1), type: 'merge', key: 'k2', into: 'k1' },
      ],
    }),
    ...cluster(
      2,
      rangeClient({ driver, workload, operations: 25, thinkTime: [0, ms(100)] }),
      'writer',
    ),
    ...cluster(
      1,
      rangeClient({ driver, workload: reads, operations: 60, thinkTime: [0, ms(50)] }),
      'reader',
    ),
  },
  // s2, which leads the source range, learns late that s1 has absorbed it.
  network: {
    latency: uniform(ms(1), ms(10)),
    links: { 's1>s2': { latency: uniform(ms(150), ms(200)) } },
  },
  until: seconds(2),
  holds: [eachKeyHasOneRange],
  violates: [linearizable(keyValueModel())],
})
