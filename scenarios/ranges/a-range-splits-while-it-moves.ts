import {
  at,
  constant,
  crash,
  delayMessages,
  ms,
  partitionOneWay,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { rangeClient, rangeCluster } from 'lightcone/ranges'

const steps = [
  { at: ms(1_200), type: 'lead', key: '', to: 's1' },
  { at: seconds(2), type: 'move', key: '', members: ['s3', 's4'] },
  { at: ms(2_010), type: 'split', key: '' },
] as const
const { nodes, client, safety, liveness } = rangeCluster({
  servers: 4,
  replicas: 2,
  placement: { steps },
})

export default scenario({
  title: 'A range splits while it moves to other stores and its leader restarts: both parts serve',
  nodes: { ...nodes, client: rangeClient(client) },
  network: { latency: constant(ms(1)) },
  faults: [
    // The new members catch up while the split is uncommitted.
    at(seconds(2), delayMessages({ from: ['s3', 's4'], by: ms(20), lasts: ms(200) })),
    at(ms(2_008), partitionOneWay(['s2'], ['s1'], { lasts: ms(300) })),
    // If they could vote by now, one of them would commit the split and remove the old members.
    at(ms(2_200), crash('s1', { lasts: ms(10) })),
    at(
      ms(2_200),
      delayMessages({
        from: ['s1', 's2'],
        where: ({ type }) => type.endsWith('preVote'),
        by: seconds(1),
      }),
    ),
  ],
  healAt: seconds(3),
  until: seconds(6),
  holds: [...safety, ...liveness],
  reaches: [sometimes('a range begins')],
})
