import { each, eventually, ms, scenario, seconds } from 'lightcone'
import {
  capacityNeverExceeded,
  nodeManager,
  noJobStarves,
  resourceManager,
  sharingIncentive,
} from 'lightcone/scheduling'

const tasks = { tasks: 20, duration: [ms(500), seconds(1)] } as const

export default scenario({
  title:
    'Of 9 CPUs and 18 GB, DRF gives one user two thirds of the memory and the other two thirds of the CPUs',
  nodes: {
    master: resourceManager({
      policy: 'drf',
      jobs: [
        { name: 'alice', demand: { cpus: 1, memory: 4 }, ...tasks },
        { name: 'bob', demand: { cpus: 3, memory: 1 }, ...tasks },
      ],
    }),
    worker: nodeManager({ cpus: 9, memory: 18 }),
  },
  until: seconds(12),
  holds: [
    capacityNeverExceeded(),
    sharingIncentive({ within: seconds(1) }),
    noJobStarves,
    eventually(
      'alice runs three tasks and bob two',
      resourceManager,
      each(
        ({ scheduler: { users } }) => users.alice?.used.cpus === 3 && users.bob?.used.cpus === 6,
      ),
    ),
  ],
})
