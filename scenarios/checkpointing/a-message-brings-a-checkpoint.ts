import { chaos, cluster, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  computationHolds,
  everybodyGoesOn,
  moneyIn,
  payments,
  recoverable,
  recoveryCoordinator,
  recoveryInvariants,
} from 'lightcone/checkpointing'

const process = payments({ balance: 100 })

export default scenario({
  title:
    'Communication-induced checkpointing: a message sent after a checkpoint forces its receiver to take one first',
  nodes: {
    ...cluster(
      3,
      recoverable({
        process,
        coordinator: 'coordinator',
        actEvery: [ms(10), ms(60)],
        checkpoints: 'communication-induced',
      }),
    ),
    coordinator: recoveryCoordinator({ processes: ['n1', 'n2', 'n3'], checkpointEvery: ms(150) }),
  },
  faults: [chaos()],
  healAt: seconds(2),
  until: seconds(3),
  holds: [
    ...recoveryInvariants,
    computationHolds('there is as much money as ever', (state) => moneyIn(state) === 300),
    everybodyGoesOn(),
  ],
  reaches: [sometimes('a process restarts'), sometimes('a process is rolled back')],
})
