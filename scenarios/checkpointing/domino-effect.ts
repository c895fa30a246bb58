import { at, cluster, crash, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  payments,
  recoverable,
  recoveryCoordinator,
  recoveryInvariants,
  rollbackIsBounded,
} from 'lightcone/checkpointing'

const process = payments()

export default scenario({
  title: 'With uncoordinated checkpoints, one crash causes cascading rollbacks: the domino effect',
  nodes: {
    ...cluster(
      3,
      recoverable({ process, coordinator: 'coordinator', checkpoints: 'uncoordinated' }),
    ),
    coordinator: recoveryCoordinator({ processes: ['n1', 'n2', 'n3'] }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [at(ms(1_500), crash('n1', { lasts: ms(100) }))],
  until: seconds(2),
  holds: recoveryInvariants,
  violates: [rollbackIsBounded({ checkpoints: 3 })],
  reaches: [sometimes('a process begins anew')],
})
