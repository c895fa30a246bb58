import {
  at,
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  partition,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'

const servers = ['n1', 'n2', 'n3'] as const
const baseWorkload = keyValueWorkload({ keys: 1 })
const reading: typeof baseWorkload = { ...baseWorkload, next: () => ({ f: 'read', key: 'k1' }) }

export default scenario({
  title: 'A partitioned primary keeps serving stale reads to the clients that can reach it',
  nodes: {
    ...cluster(3, primaryBackup({ master: 'master', bug: 'the-old-primary-serves-on' })),
    master: primaryBackupMaster({ servers }),
    ...cluster(
      2,
      logClient({ servers: ['n2', 'n3'], operations: 20, workload: baseWorkload }),
      'c',
    ),
    ...cluster(2, logClient({ servers, operations: 20, workload: reading }), 'reader'),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    at(
      ms(300),
      partition([
        ['n1', 'reader1', 'reader2'],
        ['n2', 'n3', 'master', 'c1', 'c2'],
      ]),
    ),
  ],
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
