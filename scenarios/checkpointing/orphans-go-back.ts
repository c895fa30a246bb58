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
  title: 'Optimistic logging: processes that depend on events lost in a crash roll back too',
  nodes: {
    ...cluster(
      3,
      recoverable({
        process,
        coordinator: 'coordinator',
        actEvery: [ms(10), ms(60)],
        logging: 'optimistic',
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
