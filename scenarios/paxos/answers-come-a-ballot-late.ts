import {
  cluster,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'Messages take longer than the leader timeout, so responses arrive during a later ballot',
  nodes: {
    ...cluster(3, multiPaxos({ leaderTimeout: [ms(40), ms(90)], heartbeat: ms(15) })),
    client: logClient({ servers, operations: 10 }),
  },
  network: { latency: uniform(ms(1), ms(60)) },
  until: seconds(3),
  holds: [...multiPaxosInvariants(3), linearizable(keyValueModel())],
  reaches: [sometimes('a leader is replaced')],
})
