import {
  at,
  cluster,
  crash,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { flexible } from 'lightcone/quorums'
import {
  leaderIsElected,
  leadersHaveVotes,
  majoritiesCommit,
  raft,
  raftSafety,
  raftStatesAgree,
} from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const
const quorums = flexible({ servers, phase1: 4, phase2: 2 })
const slowToCampaign = raft({ quorums, electionTimeout: [ms(500), ms(900)], heartbeat: ms(100) })

export default scenario({
  title: 'Two of five servers can commit while their leader is up, but an election needs four',
  nodes: {
    ...cluster(5, slowToCampaign),
    n1: raft({ quorums, electionTimeout: [ms(150), ms(200)], heartbeat: ms(100) }),
    ...cluster(2, logClient({ servers, thinkTime: [0, ms(40)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    ...(['n3', 'n4', 'n5'] as const).map((server) => at(ms(600), crash(server))),
    // From here on there is no leader, because only n2 is up.
    at(seconds(2), crash('n1')),
  ],
  healAt: seconds(3),
  until: seconds(6),
  holds: [
    ...raftSafety,
    raftStatesAgree,
    leadersHaveVotes,
    majoritiesCommit,
    linearizable(keyValueModel()),
    leaderIsElected({ within: seconds(3) }),
    everyOperationReturns({ within: seconds(3) }),
  ],
  reaches: [
    sometimes('two servers commit what three have never seen', raft, (all) => {
      const committed = all.map(({ commitIndex }) => commitIndex).sort((a, b) => a - b)
      return committed[2]! + 5 < committed[4]!
    }),
  ],
})
