import {
  at,
  cluster,
  crash,
  everyOperationReturns,
  logClient,
  ms,
  scenario,
  seconds,
} from 'lightcone'
import { raft, raftAdministrator, raftSafety } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3']

export default scenario({
  title: 'Three servers shrink to one, by way of two of which one is dead',
  nodes: {
    ...cluster(3, raft({ bug: 'removes-a-live-voter-first', membershipChange: 'single-server' })),
    administrator: raftAdministrator({
      servers,
      steps: [{ at: seconds(1), request: { type: 'changeMembership', members: ['n1'] } }],
    }),
    client: logClient({ servers, operations: 12, thinkTime: [ms(100), ms(200)] }),
  },
  faults: [at(ms(10), crash('n3'))],
  until: seconds(8),
  holds: [...raftSafety],
  violates: [everyOperationReturns()],
})
