import {
  at,
  defineNode,
  delayMessages,
  eventually,
  eventuallyAlways,
  ms,
  part,
  scenario,
  seconds,
  uniform,
  type Workload,
} from 'lightcone'
import {
  type CassandraInput,
  cassandra,
  cassandraClient,
  cassandraCluster,
} from 'lightcone/cassandra'

const store = cassandraCluster({ timeout: ms(300) })
const retrying = { ...store.client, attempts: 2 }
const keys = ['k1', 'k2', 'k3']

/** Writes `value` to k1, k2, … in turn. */
const createWrites = (value: string): Workload<CassandraInput> => ({
  name: 'writes',
  next: (_random, _client, number) => ({ f: 'write', key: `k${number}`, value }),
  isRead: () => false,
})

interface App {
  isWritten: boolean
}

const driver = part('driver', cassandraClient, {
  options: () => retrying,
  answered(state: App, response: { type: string }) {
    state.isWritten = response.type === 'written'
  },
})

/** Runs one statement through a nested driver. */
const app = defineNode<App, never, { type: string; key: string; set?: object }>('app', {
  client: true,
  initial: () => ({ isWritten: false }),
  parts: [driver],
  boot: (state, ctx) => driver.ask(state, ctx, { ...ctx.options, consistency: 'QUORUM' }),
})

export default scenario({
  title: 'A retried update or delete keeps its timestamp, so it does not undo a newer write',
  nodes: {
    ...store.nodes,
    writer: cassandraClient({
      ...retrying,
      workload: createWrites('old'),
      operations: 1,
      thinkTime: [0, 0],
    }),
    updater: app({ type: 'update', key: 'k2', set: { value: 'old' } }),
    deleter: app({ type: 'delete', key: 'k3' }),
    // It writes every key between the first attempts and the retries.
    rival: cassandraClient({
      ...store.client,
      workload: createWrites('new'),
      operations: keys.length,
      thinkTime: [ms(50), ms(50)],
    }),
  },
  network: { latency: uniform(ms(1), ms(2)) },
  // The first attempts take effect, but time out.
  faults: [at(0, delayMessages({ type: 'mutated', by: ms(400), lasts: ms(40) }))],
  healAt: ms(500),
  until: seconds(1),
  holds: [
    eventually('the retries succeed', app, (apps) => apps.every(({ isWritten }) => isWritten)),
    eventuallyAlways('every replica has the newer writes', cassandra, (servers) =>
      servers.every(({ rows }) => keys.every((key) => rows[key]?.cells.value?.value === 'new')),
    ),
  ],
})
