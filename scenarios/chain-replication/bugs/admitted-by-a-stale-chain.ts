import {
  at,
  cluster,
  crash,
  delayMessages,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'

const workload = keyValueWorkload({ keys: 1 })
const reading: typeof workload = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const writing: typeof workload = {
  ...workload,
  next: (_random, _client, number) => ({ f: 'write', key: 'k1', value: [number] }),
}

// Every heartbeat arrives on time, and the master removes only a server that is down.
export default scenario({
  title: 'A server rejoins, and is admitted by a predecessor that has not heard of its removal',
  nodes: {
    ...cluster(2, chainServer({ master: 'master', bug: 'admitted-by-a-stale-chain' })),
    master: chainMaster({ servers: ['n1', 'n2'] }),
    writer: logClient({
      servers: ['n1'],
      workload: writing,
      operations: 10,
      thinkTime: [ms(20), ms(40)],
      timeout: ms(20),
    }),
    reader: logClient({
      servers: ['n2'],
      workload: reading,
      operations: 20,
      thinkTime: [ms(20), ms(40)],
      timeout: ms(20),
    }),
  },
  storage: { persist: ms(2) },
  faults: [
    // n2 crashes before its first start is durable, is removed at 200 ms, and rejoins.
    at(ms(1), crash('n2', { lasts: ms(320) })),
    // n1 connects to it under the first chain, and only then hears that it is the tail itself.
    at(ms(190), delayMessages({ type: 'configure', to: ['n1'], by: ms(550), lasts: ms(40) })),
    at(
      ms(230),
      delayMessages({ type: 'configure', to: ['n1'], by: seconds(1), lasts: seconds(1) }),
    ),
  ],
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
