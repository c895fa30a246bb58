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

const server = zab({ tick: ms(100), finalizeWait: ms(30), snapCount: 3 })
const client = logClient({ servers: ['n1', 'n2', 'n3'], operations: 12, thinkTime: [0, ms(20)] })

export default scenario({
  title: 'After a restart, the server with more transactions of the same epoch is elected',
  nodes: { ...cluster(3, server), c1: client },
  network: { latency: constant(ms(1)) },
  faults: [
    // n2 would win a tie against n1, but misses what n1 and n3 commit.
    { when: ({ n2 }) => n2.lastCommitted > 0, fault: crash('n2', { lasts: seconds(2) }) },
    at(ms(1_500), crash('n3')),
    at(ms(1_500), crash('n1', { lasts: ms(100) })),
  ],
  until: seconds(3),
  holds: [...zabInvariants, linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [
    sometimes('a server with a purged history leads the second epoch', server, (servers) =>
      servers.some(
        ({ role, currentEpoch, purged }) =>
          role.type === 'leading' && currentEpoch === 2 && purged.length > 0,
      ),
    ),
  ],
})
