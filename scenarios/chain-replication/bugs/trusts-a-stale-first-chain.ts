import {
  at,
  cluster,
  constant,
  crash,
  degrade,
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
const withLatency = (time: number) => ({ latency: constant(ms(time)) })

// No message is lost or exceeds the master's 200 ms timeout.
export default scenario({
  title: 'A server starts late, and serves as the tail of a first chain that has dropped it',
  nodes: {
    ...cluster(2, chainServer({ master: 'master', bug: 'trusts-a-stale-first-chain' })),
    master: chainMaster({ servers: ['n1', 'n2'] }),
    writer: logClient({
      servers: ['n1'],
      workload: writing,
      operations: 20,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
    reader: logClient({
      servers: ['n2'],
      workload: reading,
      operations: 50,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
  },
  storage: { persist: ms(2) },
  faults: [
    // n2 crashes before its first start is durable.
    at(ms(1), crash('n2', { lasts: ms(150) })),
    // n1 forwards the first configuration when n2 is back, and n2's heartbeat reaches the master
    // too late.
    at(0, degrade(withLatency(160), { from: ['master'], to: ['n1'], lasts: ms(160) })),
    at(0, degrade(withLatency(100), { from: ['n2'], to: ['master'], lasts: ms(300) })),
    at(0, degrade(withLatency(190), { from: ['master'], to: ['n2'], lasts: ms(400) })),
  ],
  until: seconds(1),
  violates: [linearizable(keyValueModel())],
})
