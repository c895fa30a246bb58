import {
  casRegisterModel,
  cluster,
  linearizable,
  ms,
  type Random,
  scenario,
  seconds,
} from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

/** All clients toggle the same switch. */
const workload = {
  name: 'switch',
  next(random: Random, _client: string, number: number) {
    if (number === 1) return { f: 'write', key: 'switch', value: 'off' } as const
    const value = random.chance(1, 2) ? (['on', 'off'] as const) : (['off', 'on'] as const)
    return { f: 'cas', key: 'switch', value } as const
  },
  isRead: () => false,
}
const client = { workload, serial: true, operations: 10, thinkTime: [0, ms(5)] } as const

export default scenario({
  title: 'A coordinator overwrites a proposal that was chosen but not yet committed',
  nodes: {
    ...cluster(3, cassandra({ bug: 'overlooks-accepted-proposals' })),
    ...cluster(3, cassandraClient({ ...client, servers: ['n1', 'n2', 'n3'] }), 'client'),
  },
  until: seconds(3),
  violates: [linearizable(casRegisterModel())],
})
