import {
  cluster,
  crash,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  viewstampedInvariants,
  viewstampedPrimary,
  viewstampedReplication,
} from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title:
    'The primary responds and crashes before any backup knows of the commit, and the next view keeps the operation (§4.2)',
  nodes: {
    ...cluster(3, viewstampedReplication()),
    ...cluster(3, logClient({ servers, reads: 'command', timeout: ms(100) }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    {
      when: ({ n1, n2, n3 }) =>
        n1.commitNumber > 5 && n1.commitNumber > Math.max(n2.commitNumber, n3.commitNumber),
      fault: crash('n1', { lasts: seconds(1) }),
    },
  ],
  healAt: seconds(2),
  until: seconds(5),
  holds: [
    ...viewstampedInvariants,
    linearizable(keyValueModel()),
    viewstampedPrimary(),
    everyOperationReturns(),
  ],
  reaches: [sometimes('a view starts'), sometimes('a replica recovers')],
})
