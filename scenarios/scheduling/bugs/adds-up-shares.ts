import { scenario, seconds } from 'lightcone'
import { nodeManager, resourceManager, sharingIncentive } from 'lightcone/scheduling'

const tasks = { tasks: 100, duration: seconds(10) }

export default scenario({
  title:
    'A scheduler that sums resource shares gives bob less than half of every resource, violating sharing incentive',
  nodes: {
    master: resourceManager({
      bug: 'adds-up-shares',
      policy: 'drf',
      jobs: [
        { name: 'alice', demand: { cpus: 1, memory: 3 }, ...tasks },
        { name: 'bob', demand: { cpus: 1, memory: 1 }, ...tasks },
      ],
    }),
    worker: nodeManager({ cpus: 30, memory: 30 }),
  },
  until: seconds(3),
  violates: [sharingIncentive({ within: seconds(1) })],
})
