import {
  at,
  cluster,
  isolate,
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
const workload = keyValueWorkload({ keys: 6 })

export default scenario({
  title:
    'Two ranges merge while a store is partitioned: it catches up later and ends with the merged range',
  nodes: {
    ...cluster(3, rangeStore({ driver, splits: ['k4'], snapshotThreshold: 10 }), 's'),
    driver: placementDriver({
      stores,
      steps: [{ at: seconds(1), type: 'merge', key: 'k4', into: 'k1' }],
    }),
    ...cluster(3, rangeClient({ driver, workload, operations: 25, thinkTime: [0, ms(100)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [at(ms(700), isolate('s3', { lasts: ms(1_500) }))],
  until: seconds(4),
  holds: [
    ...raftSafety,
    eachKeyHasOneRange,
    linearizable(keyValueModel()),
    everyKeyIsServed(),
    everyRangeOperationReturns(),
  ],
  reaches: [sometimes('a range is merged'), sometimes('a snapshot is installed')],
})
