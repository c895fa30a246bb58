import {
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
import {
  everyChangeIsAnswered,
  nobodyIsDeposed,
  raft,
  raftAdministrator,
  raftInvariants,
} from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3', 'n4'] as const
const server = raft({ preVote: false, electionTimeout: [ms(300), ms(400)] })

export default scenario({
  title:
    'A server that does not know it was removed keeps campaigning, and servers that hear the leader ignore it',
  nodes: {
    // n1 has the shortest timeout, so it is elected first.
    n1: raft({ preVote: false, electionTimeout: [ms(100), ms(150)] }),
    n2: server,
    n3: server,
    n4: server,
    client: logClient({ servers, operations: 20 }),
    administrator: raftAdministrator({
      servers,
      steps: [
        { at: seconds(1), request: { type: 'changeMembership', members: ['n1', 'n2', 'n3'] } },
      ],
    }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(5),
  holds: [
    ...raftInvariants,
    nobodyIsDeposed,
    linearizable(keyValueModel()),
    everyOperationReturns(),
    everyChangeIsAnswered(),
  ],
  reaches: [
    sometimes('the removed server stands for election', server, (states) =>
      states.some(({ role, currentTerm }) => role.type === 'candidate' && currentTerm > 2),
    ),
  ],
})
