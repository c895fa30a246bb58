import { Random, scenario, sometimes } from 'lightcone'
import {
  type Collector,
  type MapReduceBug,
  mapReduceCluster,
  mapReduceJob,
} from 'lightcone/mapreduce'
import {
  createWorld,
  type Row,
  randomCluster,
  randomSubmission,
  swarm,
} from '../big-data/random-clusters.ts'

/** Reduces with a function that depends on the order of the values, or with a sum. */
const fold =
  (merge: (a: number, b: number) => number) =>
  (key: number, values: number[], { emit }: Collector<number, number>) =>
    emit(key, values.reduce(merge))

const sumValues = fold((a, b) => a + b)

function randomJob(random: Random, index: number) {
  return mapReduceJob<Row, number, number>({
    ...randomSubmission(random, index),
    input: index > 0 && random.chance(1, 2) ? [`/out/${index - 1}`, '/in/a'] : '/in',
    output: `/out/${index}`,
    reducers: random.int(0, 4),
    costPerRecord: random.pick([0, 50_000]),
    skipBadRecords: true,
    map([key, value], { emit, count }) {
      count('values', value)
      emit(value % 7, key)
      if (key === 3 && value < 2) throw new Error('a bad record')
    },
    ...(random.chance(1, 2) && { reduce: fold((a, b) => (2 * a + b) % 100) }),
    ...(random.chance(1, 3) && { combine: sumValues, reduce: sumValues }),
  })
}

/** A job whose map always throws, and one that reads its output. */
const failingJobs = ['/bad', '/failed/0'].map((input, index) =>
  mapReduceJob({
    name: `failing${index}`,
    input,
    output: `/failed/${index}`,
    map() {
      throw new Error('a bad job')
    },
  }),
)

function createCluster(seed: number, bug: string) {
  const random = new Random(`mapreduce/${seed}`)
  const jobs = Array.from({ length: random.int(1, 3) }, (_, index) => randomJob(random, index))
  const options = randomCluster(random)
  const cluster = mapReduceCluster({
    ...(bug !== '' && { bug: bug as MapReduceBug }),
    ...options,
    files: { ...options.files, '/bad': [0] },
    slowStart: random.pick([0, 0.5, 1]),
    jobs: random.chance(1, 4) ? [...jobs, ...failingJobs] : jobs,
  })
  const expectedErrors = [
    ...jobs.map(() => null),
    new RegExp(`failed ${options.maxAttempts} times: a bad job`),
    /reads the output of failing0/,
  ]
  return { cluster, expectedErrors }
}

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
    title: 'Random jobs on random clusters match a sequential run while workers and HDFS fail',
    unboundedOutages: true,
    swarm,
    ...createWorld(createCluster(workload, bug), faults),
    reaches: [sometimes('a worker is lost')],
  }),
)
