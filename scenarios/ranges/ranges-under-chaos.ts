import {
  chaos,
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { raftSafety } from 'lightcone/raft'
import {
  eachKeyHasOneRange,
  everyKeyIsServed,
  everyRangeOperationReturns,
  placementDriver,
  rangeClient,
  rangeStore,
} from 'lightcone/ranges'

const stores = ['s1', 's2', 's3', 's4'] as const
const driver = 'driver'
const workload = keyValueWorkload({ keys: 6 })

export default scenario({
  title: 'Ranges split, merge and move at random under writes and chaos, and no key is lost',
  nodes: {
    ...cluster(4, rangeStore({ driver }), 's'),
    driver: placementDriver({ stores, draws: 10 }),
    ...cluster(3, rangeClient({ driver, workload, operations: 12 }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(1), duplication: percent(1) },
  faults: [chaos({ every: ms(400) })],
  healAt: seconds(2),
  until: seconds(6),
  holds: [
    ...raftSafety,
    eachKeyHasOneRange,
    linearizable(keyValueModel()),
    everyKeyIsServed({ within: seconds(4) }),
    everyRangeOperationReturns({ within: seconds(4) }),
  ],
  reaches: [
    sometimes('a range begins'),
    sometimes('a range is merged'),
    sometimes('a client learns that its route is old'),
  ],
})
