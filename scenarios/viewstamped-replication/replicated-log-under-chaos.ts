import {
  chaos,
  cluster,
  crashes,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  together,
  uniform,
} from 'lightcone'
import {
  viewstampedInvariants,
  viewstampedPrimary,
  viewstampedReplication,
} from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const

export default scenario({
  title:
    'Diskless replicas stay linearizable under chaos, as long as a majority is never down at once',
  nodes: {
    ...cluster(5, viewstampedReplication({ checkpointEvery: 15 })),
    ...cluster(2, logClient({ servers, operations: 15 }), 'querying'),
    commanding: logClient({ servers, operations: 15, reads: 'command' }),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(1), duplication: percent(1) },
  // A restarted replica counts as down until it has recovered, so crashes are rare and one at a
  // time.
  faults: [
    together(
      [
        chaos({ exclude: ['crash'], include: ['clockJump', 'clockDrift'] }),
        crashes({ every: seconds(2), downFor: [ms(10), ms(500)], atMost: 1 }),
      ],
      { atMost: 1, countPartitions: true },
    ),
  ],
  healAt: seconds(8),
  until: seconds(20),
  holds: [
    ...viewstampedInvariants,
    linearizable(keyValueModel()),
    viewstampedPrimary({ within: seconds(10) }),
    everyOperationReturns(),
  ],
  reaches: [
    sometimes('a primary is replaced'),
    sometimes('a replica recovers'),
    sometimes('a replica catches up by a checkpoint'),
  ],
})
