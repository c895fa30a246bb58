import {
  cluster,
  ms,
  type ReadWrite,
  scenario,
  seconds,
  serializable,
  type Transaction,
} from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

const nodes = ['n1', 'n2', 'n3']
/** Each operation reads the key and overwrites it, well after the previous one has finished. */
const workload = {
  name: 'read and replace',
  next: (_random: unknown, client: string, number: number): Transaction<ReadWrite> => ({
    f: 'txn',
    value: [
      ['r', 'k1', null],
      ['w', 'k1', `${client}.${number}`],
    ],
  }),
  isRead: () => false,
}
const client = (thinkTimeMs: number) =>
  cassandraClient({
    servers: nodes,
    workload,
    operations: 3,
    thinkTime: [ms(thinkTimeMs), ms(thinkTimeMs)],
  })

export default scenario({
  title:
    'A client whose clock runs ahead wins every write: later writes are acknowledged but never read',
  nodes: { ...cluster(3, cassandra()), ahead: client(300), right: client(400) },
  clocks: { ahead: { offset: seconds(60) } },
  until: seconds(2),
  // Not a bug: by design the last write wins, as ordered by the clients' clocks.
  violates: [serializable('rw-register', { level: 'cursor-stability' })],
})
