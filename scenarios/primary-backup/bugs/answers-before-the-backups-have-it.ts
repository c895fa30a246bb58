import {
  cluster,
  crash,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'The primary responds, and crashes before any backup has the update',
  nodes: {
    ...cluster(3, primaryBackup({ master: 'master', bug: 'answers-before-the-backups-have-it' })),
    master: primaryBackupMaster({ servers }),
    ...cluster(4, logClient({ servers, operations: 20, thinkTime: [0, ms(5)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    {
      when: ({ n1, n2, n3 }) => n1.applied > Math.max(n2.applied, n3.applied) + 1,
      fault: crash('n1'),
    },
  ],
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
