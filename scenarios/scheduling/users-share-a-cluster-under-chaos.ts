import { chaos, cluster, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  nodeManager,
  noJobStarves,
  resourceManager,
  type SchedulingPolicy,
  schedulingInvariants,
} from 'lightcone/scheduling'

const duration = [ms(300), seconds(2)] as const

export default scenario({ policy: 'drf' }, ({ policy }) => ({
  title:
    'Workers and the master crash, tasks are preempted and run twice, and no worker is ever overbooked',
  nodes: {
    master: resourceManager({
      policy: policy as SchedulingPolicy,
      users: { carol: { weight: 2, minShare: 4 } },
      localityWait: ms(200),
      speculation: true,
      workerTimeout: seconds(2),
      ...(policy !== 'fifo' && { preemptAfter: ms(300) }),
      jobs: [
        { name: 'alice', tasks: 24, duration, near: (task) => [`n${(task % 4) + 1}`] },
        { name: 'bob', tasks: 6, duration, demand: { cpus: 3, memory: 1 }, at: ms(500) },
        { name: 'carol', tasks: 10, duration, demand: { cpus: 1, memory: 5 }, at: seconds(1) },
      ],
    }),
    ...cluster(4, nodeManager({ cpus: 4, memory: 8 })),
  },
  faults: [chaos()],
  healAt: seconds(8),
  until: seconds(35),
  holds: [...schedulingInvariants, noJobStarves],
  reaches: ['a task is preempted', 'a worker is lost', 'a backup attempt is launched'].map((note) =>
    sometimes(note),
  ),
}))
