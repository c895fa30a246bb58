import { cluster, ms, scenario, seconds } from 'lightcone'
import {
  maxMinFairness,
  nodeManager,
  noJobStarves,
  resourceManager,
  type SchedulingPolicy,
} from 'lightcone/scheduling'

// lightcone sweep scheduling/a-small-job-comes-behind-a-large-one --vary policy=fifo,fair
export default scenario({ policy: 'fair' }, ({ policy }) => ({
  title:
    'A fair scheduler gives a small job the next free workers, whereas FIFO makes it wait for a large one',
  nodes: {
    master: resourceManager({
      policy: policy as SchedulingPolicy,
      measured: true,
      jobs: [
        { name: 'large', tasks: 80, duration: [ms(500), ms(1_500)] },
        { name: 'small', tasks: 4, duration: seconds(1), at: seconds(1) },
      ],
    }),
    ...cluster(4, nodeManager()),
  },
  until: seconds(15),
  holds: [noJobStarves, ...(policy === 'fifo' ? [] : [maxMinFairness({ within: seconds(2) })])],
}))
