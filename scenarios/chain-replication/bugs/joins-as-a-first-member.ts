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

const servers = ['n1', 'n2', 'n3'] as const
const workload = keyValueWorkload({ keys: 1 })
const reading: typeof workload = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const writing: typeof workload = {
  ...workload,
  next: (_random, _client, number) => ({ f: 'write', key: 'k1', value: [number] }),
}
const withLatency = (time: number) => ({ latency: constant(ms(time)) })

// No message is lost or exceeds the master's 200 ms timeout, and no live server is removed.
export default scenario({
  title:
    'A server crashes before its first start is on its disk, and comes back as a member of the first chain',
  nodes: {
    ...cluster(3, chainServer({ master: 'master', bug: 'joins-as-a-first-member' })),
    master: chainMaster({ servers }),
    writer: logClient({
      servers: ['n1'],
      workload: writing,
      operations: 10,
      thinkTime: [ms(5), ms(10)],
    }),
    reader: logClient({
      servers: ['n3'],
      workload: reading,
      operations: 50,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
  },
  storage: { persist: ms(2) },
  faults: [
    at(ms(1), crash('n3', { lasts: ms(1020) })),
    // n3 receives the configuration that removes it after the one that lets it rejoin.
    at(ms(1000), degrade(withLatency(150), { from: ['master'], to: ['n3'], lasts: ms(45) })),
    at(ms(1000), degrade(withLatency(150), { from: ['n2'], to: ['n3'], lasts: ms(100) })),
  ],
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
