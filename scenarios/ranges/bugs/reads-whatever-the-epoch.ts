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
const bug = 'reads-whatever-the-epoch'
const workload = keyValueWorkload({ keys: 4 })

export default scenario({
  title: 'A client reads with a stale route, and the range serves keys that it no longer holds',
  nodes: {
    ...cluster(3, rangeStore({ driver, bug }), 's'),
    driver: placementDriver({ stores, steps: [{ at: seconds(1), type: 'split', key: 'k1' }] }),
    ...cluster(3, rangeClient({ driver, workload, operations: 20, thinkTime: [0, ms(150)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(3),
  holds: [eachKeyHasOneRange],
  violates: [linearizable(keyValueModel())],
})
