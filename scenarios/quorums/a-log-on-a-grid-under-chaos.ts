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
import {
  multiPaxos,
  multiPaxosLeader,
  multiPaxosPromisesKept,
  multiPaxosRules,
  multiPaxosStateMachineSafety,
  multiPaxosStatesAgree,
  oneValueChosenPerSlot,
} from 'lightcone/paxos'
import { grid } from 'lightcone/quorums'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'] as const
const quorums = grid([
  ['n1', 'n2', 'n3'],
  ['n4', 'n5', 'n6'],
])

export default scenario({
  title:
    'A log on a grid of six: columns of two write, rows of three elect, and chaos loses nothing',
  nodes: {
    ...cluster(6, multiPaxos({ quorums })),
    ...cluster(2, logClient({ servers, thinkTime: [0, ms(60)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(2), duplication: percent(2) },
  faults: [chaos({ every: ms(300) })],
  healAt: seconds(2),
  until: seconds(5),
  holds: [
    oneValueChosenPerSlot(quorums),
    ...multiPaxosRules(quorums),
    multiPaxosPromisesKept,
    multiPaxosStateMachineSafety,
    multiPaxosStatesAgree,
    linearizable(keyValueModel()),
    multiPaxosLeader({ within: seconds(3) }),
    everyOperationReturns({ within: seconds(3) }),
  ],
})
