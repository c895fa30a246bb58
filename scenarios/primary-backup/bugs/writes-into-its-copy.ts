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
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'

const servers = ['n1', 'n2'] as const
const workload = keyValueWorkload({ keys: 1 })
const reading: typeof workload = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const writing: typeof workload = {
  ...workload,
  next: (_random, _client, number) => ({ f: 'write', key: 'k1', value: [number] }),
}
const elsewhere: typeof workload = {
  ...workload,
  next: () => ({ f: 'write', key: 'k2', value: [1] }),
}

export default scenario({
  title: 'A deposed primary gets the copy of its successor before it hears that it is deposed',
  nodes: {
    ...cluster(2, primaryBackup({ master: 'master', bug: 'writes-into-its-copy' })),
    master: primaryBackupMaster({ servers }),
    writer: logClient({
      servers: ['n2'],
      workload: writing,
      operations: 10,
      thinkTime: [ms(40), ms(50)],
    }),
    other: logClient({
      servers: ['n1'],
      workload: elsewhere,
      operations: 100,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
    reader: logClient({ servers, workload: reading, operations: 30, thinkTime: [ms(90), ms(100)] }),
  },
  faults: [
    // The master declares n1 dead, then receives its heartbeats again. Its replies are late.
    at(
      ms(200),
      degrade({ latency: constant(ms(300)) }, { from: ['n1'], to: ['master'], lasts: ms(300) }),
    ),
    at(
      ms(200),
      degrade(
        { latency: constant(seconds(1)) },
        { from: ['master'], to: ['n1'], lasts: seconds(1) },
      ),
    ),
    // n1 has long been a backup by now.
    at(seconds(2), crash('n2')),
  ],
  until: seconds(4),
  violates: [linearizable(keyValueModel())],
})
