import {
  at,
  cluster,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  partition,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { everyServerCatchesUp, leaderIsElected, raft, raftInvariants } from 'lightcone/raft'

const servers = ['n1', 'n2'] as const

export default scenario({
  title:
    'Two partitioned servers have no leader; after healing, the one with the more up-to-date log leads',
  nodes: { ...cluster(2, raft()), ...cluster(2, logClient({ servers }), 'c') },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [at(ms(600), partition([['n1'], ['n2']]))],
  healAt: ms(1_500),
  until: seconds(6),
  holds: [
    ...raftInvariants,
    linearizable(keyValueModel()),
    leaderIsElected({ within: seconds(2) }),
    everyOperationReturns(),
    everyServerCatchesUp(),
  ],
  // No other leader was elected, so this step-down comes from check-quorum.
  reaches: [sometimes('a leader steps down')],
})
