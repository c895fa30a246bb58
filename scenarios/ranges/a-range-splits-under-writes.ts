import {
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  ms,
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

const stores = ['s1', 's2', 's3'] as const
const driver = 'driver'
const workload = keyValueWorkload({ keys: 8 })

export default scenario({
  title:
    'A range splits under writes: requests with a stale route are refused and retried on the new range',
  nodes: {
    ...cluster(3, rangeStore({ driver }), 's'),
    driver: placementDriver({ stores, steps: [{ at: seconds(1), type: 'split', key: 'k1' }] }),
    ...cluster(4, rangeClient({ driver, workload, operations: 25, thinkTime: [0, ms(60)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(3),
  holds: [
    ...raftSafety,
    eachKeyHasOneRange,
    linearizable(keyValueModel()),
    everyKeyIsServed(),
    everyRangeOperationReturns(),
  ],
  reaches: [sometimes('a client learns that its route is old')],
})
