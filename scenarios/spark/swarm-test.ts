import { scenario, sometimes } from 'lightcone'
import { createWorld, randomSpark, swarm } from '../big-data/random-workloads.ts'

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    /** The seed of the cluster's options, its data and its jobs. */
    workload: 1,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, workload, ...faults }) => ({
    title: 'Random programs on random clusters match a local run while executors and HDFS fail',
    swarm,
    ...createWorld(randomSpark(workload, bug), faults),
    reaches: [sometimes('a worker is lost')],
  }),
)
