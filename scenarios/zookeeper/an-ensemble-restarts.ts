import {
  at,
  cluster,
  constant,
  crash,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { zab, zabInvariants } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

const server = zab({ tick: ms(100) })

export default scenario({
  title: 'All servers lose power at once and recover all committed transactions',
  nodes: {
    ...cluster(3, server),
    ...cluster(2, logClient({ servers, operations: 20 }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: servers.map((id, index) => at(seconds(1), crash(id, { lasts: ms(100 + 100 * index) }))),
  until: seconds(8),
  holds: [...zabInvariants, linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [
    sometimes('an epoch begins with the transactions of another', server, (states) =>
      states.some(
        ({ role, history }) =>
          role.type === 'leading' &&
          role.phase === 'broadcast' &&
          role.initialLength > 5 &&
          history.length > role.initialLength,
      ),
    ),
  ],
})
