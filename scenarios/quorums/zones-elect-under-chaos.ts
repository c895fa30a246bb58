import {
  chaos,
  cluster,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { hierarchical } from 'lightcone/quorums'
import {
  commitIndexGrows,
  leaderIsElected,
  leadersHaveVotes,
  majoritiesCommit,
  raft,
  raftSafety,
  raftStatesAgree,
  votesAreKept,
} from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const
// As in ZooKeeper's own test, the last two servers have weight 0 and never lead.
const quorums = hierarchical([
  { n1: 1, n2: 1, n3: 1 },
  { n4: 0, n5: 0 },
])

export default scenario({
  title: 'Three servers vote and two have weight 0: under chaos, those two follow and never lead',
  nodes: {
    ...cluster(5, raft({ quorums, reads: 'lease' })),
    ...cluster(2, logClient({ servers, thinkTime: [0, ms(60)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(2), duplication: percent(2) },
  faults: [chaos({ every: ms(300) })],
  healAt: seconds(2),
  until: seconds(5),
  holds: [
    ...raftSafety,
    raftStatesAgree,
    votesAreKept,
    leadersHaveVotes,
    majoritiesCommit,
    commitIndexGrows,
    linearizable(keyValueModel()),
    leaderIsElected({ within: seconds(2) }),
    everyOperationReturns({ within: seconds(3) }),
  ],
})
