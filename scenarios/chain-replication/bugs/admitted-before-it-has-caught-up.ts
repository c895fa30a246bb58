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
  uniform,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'

const servers = ['n1', 'n2', 'n3'] as const
const workload = keyValueWorkload({ keys: 1 })
const reading: typeof workload = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const writing: typeof workload = {
  ...workload,
  next: (_random, _client, number) => ({ f: 'write', key: 'k1', value: [number] }),
}

// No message is lost or exceeds the master's 200 ms timeout, and no live server is removed.
export default scenario({
  title: 'The old tail dies before it has admitted the new one, which lacks its last updates',
  nodes: {
    ...cluster(3, chainServer({ master: 'master', bug: 'admitted-before-it-has-caught-up' })),
    master: chainMaster({ servers }),
    writer: logClient({
      servers: ['n1'],
      workload: writing,
      operations: 100,
      thinkTime: [ms(5), ms(10)],
    }),
    reader: logClient({
      servers: ['n3'],
      workload: reading,
      operations: 300,
      thinkTime: [ms(1), ms(2)],
      timeout: ms(10),
    }),
  },
  network: {
    latency: constant(ms(1)),
    links: {
      'n3>master': { latency: constant(ms(30)) },
      'n1>n3': { latency: uniform(ms(1), ms(40)) },
    },
  },
  faults: [
    at(ms(300), crash('n3', { lasts: ms(10) })),
    // While n3's `ready` is in flight, n2 answers updates that reach its neighbours late.
    {
      when: ({ n3 }) => n3.starts === 2 && n3.isComplete,
      fault: degrade(
        { latency: constant(ms(150)) },
        { from: ['n2'], to: ['n1', 'n3'], lasts: ms(30) },
      ),
    },
    {
      when: ({ master: { configuration } }) =>
        configuration.starts.n3 === 2 && configuration.chain.includes('n3'),
      fault: crash('n2', { lasts: ms(1) }),
    },
  ],
  until: seconds(1),
  violates: [linearizable(keyValueModel())],
})
