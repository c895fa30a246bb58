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
  title: 'A late second copy makes an inner CRAQ server read an update that the tail lacks',
  nodes: {
    ...cluster(3, chainServer({ master: 'master', reads: 'any', bug: 'takes-a-second-copy' })),
    master: chainMaster({ servers: ['n1', 'n2', 'n3'] }),
    writer: logClient({
      servers: ['n2'],
      workload: writing,
      operations: 60,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(50),
    }),
    inner: logClient({
      servers: ['n3'],
      workload: reading,
      operations: 60,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
    last: logClient({
      servers: ['n1'],
      workload: reading,
      operations: 80,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
  },
  network: { latency: constant(ms(1)) },
  faults: [
    // While n3 waits for its copy, n1 is removed. The new configuration makes n3 ask again.
    at(ms(300), crash('n3', { lasts: ms(10) })),
    at(ms(340), degrade(withLatency(60), { from: ['n3'], to: ['n2'], lasts: ms(90) })),
    at(ms(410), crash('n1', { lasts: ms(10) })),
    // The second request arrives when n1 has become the tail behind n3.
    at(ms(440), degrade(withLatency(190), { from: ['n3'], to: ['n2'], lasts: ms(20) })),
    at(ms(600), degrade(withLatency(100), { from: ['n3'], to: ['n1'], lasts: ms(50) })),
  ],
  until: seconds(1),
  violates: [linearizable(keyValueModel())],
})
