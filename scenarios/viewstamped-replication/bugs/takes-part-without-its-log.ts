import { at, cluster, crash, logClient, ms, scenario, seconds } from 'lightcone'
import {
  viewstampedReplication,
  viewstampedStateMachineSafety,
} from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'The primary restarts with an empty log, and assigns op-numbers from 1 again',
  nodes: {
    ...cluster(3, viewstampedReplication({ bug: 'takes-part-without-its-log' })),
    ...cluster(2, logClient({ servers, reads: 'command' }), 'c'),
  },
  faults: [at(ms(500), crash('n1', { lasts: ms(10) }))],
  until: seconds(2),
  violates: [viewstampedStateMachineSafety],
})
