import { at, cluster, crash, keyValueWorkload, ms, scenario, seconds } from 'lightcone'
import { electionSafety } from 'lightcone/raft'
import { placementDriver, rangeClient, rangeStore } from 'lightcone/ranges'

const client = rangeClient({
  driver: 'driver',
  workload: keyValueWorkload({ keys: 4 }),
  operations: 10,
})

export default scenario({
  title:
    'A store applies a split after the parent has moved, and founds a second group for the new range',
  nodes: {
    ...cluster(6, rangeStore({ driver: 'driver', bug: 'splits-with-the-latest-members' }), 's'),
    driver: placementDriver({
      stores: ['s1', 's2', 's3', 's4', 's5', 's6'],
      steps: [
        { at: ms(1_500), type: 'split', key: 'k1' },
        { at: ms(2_000), type: 'move', key: 'k1', members: ['s3', 's4', 's5'] },
        { at: ms(2_000), type: 'move', key: 'k4', members: ['s1', 's2', 's6'] },
      ],
    }),
    ...cluster(3, client, 'c'),
  },
  faults: [at(ms(100), crash('s3', { lasts: seconds(4) }))],
  until: seconds(6),
  violates: [electionSafety],
})
