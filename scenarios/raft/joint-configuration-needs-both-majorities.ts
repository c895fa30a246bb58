import {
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
import {
  everyChangeIsAnswered,
  type RaftServer,
  raft,
  raftAdministrator,
  raftInvariants,
} from 'lightcone/raft'

const members = ['n1', 'n2', 'n3'] as const
const servers = [...members, 'n4', 'n5'] as const
const slowToCampaign = raft({ members, electionTimeout: [ms(150), ms(200)] })

const isJoint = ({ log }: RaftServer) =>
  log.some((entry) => entry.type === 'configuration' && entry.configuration.outgoing !== null)

export default scenario({
  title:
    'During a change from n1, n2, n3 to n3, n4, n5, the new members are partitioned off and cannot elect a leader alone',
  nodes: {
    // n1 has the shortest timeout, so it is elected first.
    n1: raft({ members, electionTimeout: [ms(100), ms(110)] }),
    ...{ n2: slowToCampaign, n3: slowToCampaign, n4: slowToCampaign, n5: slowToCampaign },
    ...cluster(2, logClient({ servers, operations: 15 }), 'c'),
    administrator: raftAdministrator({
      servers,
      steps: [{ at: ms(500), request: { type: 'changeMembership', members: ['n3', 'n4', 'n5'] } }],
    }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    {
      when: ({ n3, n4, n5 }) => isJoint(n3) && (isJoint(n4) || isJoint(n5)),
      fault: partition(
        [
          ['n1', 'n2'],
          ['n3', 'n4', 'n5'],
        ],
        { lasts: seconds(1) },
      ),
    },
  ],
  until: seconds(6),
  holds: [
    ...raftInvariants,
    linearizable(keyValueModel()),
    everyOperationReturns(),
    everyChangeIsAnswered(),
  ],
  reaches: [sometimes('a membership change is complete')],
})
