import {
  chaos,
  cluster,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  primaryBackup,
  primaryBackupInvariants,
  primaryBackupMaster,
} from 'lightcone/primary-backup'

const servers = ['n1', 'n2', 'n3'] as const

// No liveness is checked, because the last server that has the data may crash.
export default scenario({
  title:
    'The master wrongly declares servers dead and crashes itself, and the store stays linearizable',
  nodes: {
    ...cluster(3, primaryBackup({ master: 'master' })),
    master: primaryBackupMaster({ servers }),
    ...cluster(3, logClient({ servers, operations: 25 }), 'c'),
  },
  faults: [chaos({ every: ms(300), lastFor: [ms(50), ms(600)] })],
  until: seconds(4),
  holds: [...primaryBackupInvariants, linearizable(keyValueModel())],
  reaches: [sometimes('a backup takes over'), sometimes('there is a new backup')],
})
