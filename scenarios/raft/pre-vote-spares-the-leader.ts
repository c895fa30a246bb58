import {
  at,
  everyOperationReturns,
  isolate,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  partitionOneWay,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { nobodyIsDeposed, raft, raftInvariants } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const
const server = raft({ checkQuorum: false, electionTimeout: [ms(300), ms(400)] })

export default scenario({
  title:
    'Pre-vote: a partitioned server rejoins without a higher term, and the leader stays in place',
  nodes: {
    // n1 has the shortest timeout, so it is elected first.
    n1: raft({ checkQuorum: false, electionTimeout: [ms(100), ms(150)] }),
    n2: server,
    n3: server,
    client: logClient({ servers, operations: 30 }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    at(seconds(1), isolate('n3', { lasts: seconds(2) })),
    // Then n3 can send but not receive.
    at(seconds(3), partitionOneWay(['n1', 'n2'], ['n3'], { lasts: seconds(1) })),
  ],
  healAt: seconds(5),
  until: seconds(8),
  holds: [
    ...raftInvariants,
    nobodyIsDeposed,
    linearizable(keyValueModel()),
    everyOperationReturns(),
  ],
  reaches: [sometimes('a pre-vote is refused')],
})
