import {
  allEqual,
  at,
  cluster,
  constant,
  crash,
  eventuallyAlways,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  pause,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { type ZabServer, zab, zabInvariants } from 'lightcone/zookeeper'

const server = zab({ tick: ms(100), finalizeWait: ms(30), snapCount: 3 })
// Reads are commands too, so that a server cannot skip any transaction unnoticed.
const client = logClient({
  servers: ['n1', 'n2', 'n3'],
  reads: 'command',
  operations: 12,
  thinkTime: [0, ms(20)],
})

/** The first 13 transactions are the registration and the operations of c1. */
const isProposingForC2 = ({ n3 }: { readonly n3: ZabServer }) =>
  n3.purged.length + n3.history.length > 13

export default scenario({
  title: 'After a restart, the server with more transactions of the same epoch is elected',
  nodes: { ...cluster(3, server), c1: client, c2: client },
  network: { latency: constant(ms(1)) },
  faults: [
    // n2 would win a tie against n1, but misses what n1 and n3 commit.
    { when: ({ n2 }) => n2.lastCommitted > 0, fault: crash('n2', { lasts: seconds(2) }) },
    // Only n3 logs the registration of c2, which later reads what c1 wrote before the restarts.
    at(0, crash('c2', { lasts: ms(800) })),
    { when: isProposingForC2, fault: crash('n1', { lasts: ms(100) }) },
    { when: isProposingForC2, fault: crash('n3', { lasts: seconds(2) }), delay: ms(5) },
    // Further transactions would make the next leader send n3 a snapshot.
    { when: isProposingForC2, fault: pause('c2', { lasts: ms(2_300) }) },
  ],
  until: seconds(5),
  holds: [
    ...zabInvariants,
    eventuallyAlways(
      'all have the same state',
      zab,
      allEqual(({ replica }: ZabServer) => replica),
    ),
    linearizable(keyValueModel()),
    everyOperationReturns(),
  ],
  reaches: [
    sometimes('a follower truncates its history'),
    sometimes('a server with a purged history leads the second epoch', server, (servers) =>
      servers.some(
        ({ role, currentEpoch, purged }) =>
          role.type === 'leading' && currentEpoch === 2 && purged.length > 0,
      ),
    ),
  ],
})
