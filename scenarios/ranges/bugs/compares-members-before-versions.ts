import { cluster, keyValueWorkload, ms, scenario, seconds, uniform } from 'lightcone'
import {
  eachKeyHasOneRange,
  everyRangeOperationReturns,
  placementDriver,
  rangeClient,
  rangeStore,
} from 'lightcone/ranges'

const stores = ['s1', 's2', 's3', 's4'] as const
const driver = 'driver'
const bug = 'compares-members-before-versions'
const workload = keyValueWorkload({ keys: 4 })

export default scenario({
  title:
    'A range that has moved is merged into one that has not, and the driver keeps the stale route forever',
  nodes: {
    ...cluster(4, rangeStore({ driver, splits: ['k3'] }), 's'),
    driver: placementDriver({
      bug,
      stores,
      steps: [
        { at: ms(700), type: 'move', key: 'k3', members: ['s1', 's2', 's3'] },
        { at: ms(1_500), type: 'merge', key: 'k3', into: 'k1' },
      ],
    }),
    ...cluster(
      3,
      rangeClient({ bug, driver, workload, operations: 12, thinkTime: [0, ms(300)] }),
      'c',
    ),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(4),
  holds: [eachKeyHasOneRange],
  violates: [everyRangeOperationReturns()],
})
