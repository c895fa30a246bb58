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

const stores = ['s1', 's2', 's3', 's4', 's5', 's6'] as const
const driver = 'driver'
const workload = keyValueWorkload({ keys: 4 })

export default scenario({
  title:
    'A client sleeps while its range splits, moves away and splits again: its old route leads it to the new ones',
  nodes: {
    ...cluster(6, rangeStore({ driver }), 's'),
    driver: placementDriver({
      stores,
      steps: [
        { at: ms(1_200), type: 'split', key: 'k1' },
        { at: ms(1_500), type: 'move', key: 'k1', members: ['s4', 's5', 's6'] },
        { at: ms(2_500), type: 'split', key: 'k1' },
      ],
    }),
    awake: rangeClient({ driver, workload, operations: 12, thinkTime: [0, ms(300)] }),
    sleeper: rangeClient({ driver, workload, operations: 3, thinkTime: [ms(1_000), ms(1_300)] }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(5),
  holds: [
    ...raftSafety,
    eachKeyHasOneRange,
    linearizable(keyValueModel()),
    everyKeyIsServed(),
    everyRangeOperationReturns(),
  ],
  reaches: [
    sometimes('a client learns that its route is old'),
    sometimes('a joint configuration is used'),
  ],
})
