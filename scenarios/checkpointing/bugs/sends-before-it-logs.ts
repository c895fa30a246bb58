import { cluster, crashes, ms, scenario, seconds } from 'lightcone'
import {
  nobodyIsAnOrphan,
  payments,
  recoverable,
  recoveryCoordinator,
} from 'lightcone/checkpointing'

const process = payments()
const bug = 'sends-before-it-logs'

export default scenario({
  title: 'A process sends messages before logging their cause, so its crash orphans the receivers',
  nodes: {
    ...cluster(
      3,
      recoverable({ process, coordinator: 'coordinator', logging: 'pessimistic', bug }),
    ),
    coordinator: recoveryCoordinator({ processes: ['n1', 'n2', 'n3'] }),
  },
  faults: [
    crashes({ nodes: ['n1', 'n2', 'n3'], every: ms(300), downFor: [ms(50), ms(150)], atMost: 1 }),
  ],
  until: seconds(1),
  violates: [nobodyIsAnOrphan],
})
