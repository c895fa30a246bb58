import {
  at,
  everyOperationReturns,
  logClient,
  ms,
  partitionOneWay,
  scenario,
  seconds,
} from 'lightcone'
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'

const servers = ['n1', 'n2', 'n3']
const replica = (timeout: number) =>
  multiPaxos({ bug: 'deaf-leader-keeps-leading', leaderTimeout: [ms(timeout), ms(timeout + 50)] })

export default scenario({
  title: 'A leader that can send but not receive keeps a connected majority from taking over',
  nodes: {
    // n1 has the shortest timeout, so it leads first.
    n1: replica(150),
    n2: replica(300),
    n3: replica(300),
    client: logClient({ servers, operations: 12, thinkTime: [ms(100), ms(200)] }),
  },
  faults: [at(seconds(1), partitionOneWay(['n2', 'n3'], ['n1']))],
  until: seconds(6),
  holds: [...multiPaxosInvariants(3)],
  violates: [everyOperationReturns()],
})
