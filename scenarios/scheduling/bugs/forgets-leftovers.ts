import { cluster, ms, scenario, seconds } from 'lightcone'
import { maxMinFairness, nodeManager, resourceManager } from 'lightcone/scheduling'

const jobs = Object.entries({ alice: 100, bob: 50, carol: 11, dave: 3 }).map(([name, tasks]) => ({
  name,
  tasks,
  duration: seconds(60),
  at: name === 'alice' ? 0 : seconds(1),
}))

export default scenario({
  title: 'dave needs only three of 40 CPUs, and his unused share stays with alice, who came first',
  nodes: {
    master: resourceManager({
      bug: 'forgets-leftovers',
      policy: 'fair',
      preemptAfter: ms(500),
      jobs,
    }),
    ...cluster(4, nodeManager({ cpus: 10 })),
  },
  until: seconds(4),
  violates: [maxMinFairness({ within: seconds(1) })],
})
