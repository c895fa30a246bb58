import {
  at,
  cluster,
  linearizable,
  ms,
  partition,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  chubby,
  chubbyCluster,
  chubbyFileClient,
  everyFileOperationReturns,
} from 'lightcone/chubby'

const { nodes, servers, client, safety } = chubbyCluster({
  servers: 3,
  lease: ms(400),
  masterLease: ms(300),
})
const user = chubbyFileClient({
  ...client,
  retryEvery: ms(200),
  workload: registerWorkload({ keys: 1 }),
  operations: 25,
  thinkTime: [ms(50), ms(150)],
})

export default scenario({
  title:
    'A master that is cut off from the other replicas, but not from its clients, stops serving',
  nodes: { ...nodes, ...cluster(2, user, 'c') } as typeof nodes,
  faults: servers.map((server, turn) =>
    at(
      seconds(1 + turn),
      partition([[server], servers.filter((other) => other !== server)], { lasts: seconds(1) }),
    ),
  ),
  healAt: seconds(4),
  until: seconds(7),
  holds: [...safety, linearizable(registerModel()), everyFileOperationReturns()],
  reaches: [
    sometimes(
      'a master has not yet learned of its successor',
      chubby,
      (replicas) => replicas.filter(({ master }) => master !== null).length > 1,
    ),
  ],
})
