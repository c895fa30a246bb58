import {
  bimodal,
  chaos,
  cluster,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { raft, raftInvariants } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3', 'asks1', 'asks2'] as const
// With one entry per message, entries of older terms arrive separately, before the leader's own.
const options = { batch: 1, checkQuorum: false, electionTimeout: [ms(12), ms(24)] } as const

export default scenario({
  title:
    'Votes and responses arrive duplicated and several terms late, and none is mistaken for a current one',
  nodes: {
    ...cluster(3, raft({ ...options, preVote: false })),
    ...cluster(2, raft(options), 'asks'),
    ...cluster(
      2,
      logClient({ servers, operations: 30, thinkTime: [0, ms(20)], timeout: ms(100) }),
      'c',
    ),
  },
  network: {
    latency: bimodal({
      usual: uniform(ms(1), ms(6)),
      tail: uniform(ms(12), ms(60)),
      rarely: percent(40),
    }),
    duplication: percent(20),
  },
  faults: [chaos()],
  until: seconds(2),
  holds: [...raftInvariants, linearizable(keyValueModel())],
  reaches: [
    sometimes('a conflicting entry is deleted'),
    sometimes('an election ends without a winner'),
  ],
})
