import {
  cluster,
  crashes,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  allServersServe,
  primaryBackup,
  primaryBackupInvariants,
  primaryBackupMaster,
} from 'lightcone/primary-backup'

const servers = ['n1', 'n2', 'n3', 'n4'] as const

export default scenario({
  title:
    'The primary responds once all backups have an operation, so the store stays linearizable whichever server crashes',
  nodes: {
    ...cluster(4, primaryBackup({ master: 'master' })),
    master: primaryBackupMaster({ servers }),
    ...cluster(3, logClient({ servers, operations: 15 }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(1), duplication: percent(1) },
  faults: [crashes({ nodes: servers, every: ms(900), downFor: [ms(1), ms(800)], atMost: 1 })],
  healAt: seconds(4),
  until: seconds(9),
  holds: [
    ...primaryBackupInvariants,
    linearizable(keyValueModel()),
    allServersServe(),
    everyOperationReturns(),
  ],
  reaches: [sometimes('a backup takes over'), sometimes('there is a new backup')],
})
