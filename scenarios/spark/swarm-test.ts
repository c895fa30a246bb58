import { ms, Random, scenario, sometimes } from 'lightcone'
import {
  type Action,
  type Rdd,
  type SparkBug,
  type SparkContext,
  sparkCluster,
} from 'lightcone/spark'
import {
  createWorld,
  type Row,
  randomCluster,
  randomRows,
  randomSubmission,
  swarm,
} from '../big-data/random-clusters.ts'

/** Repeats an action that fails, by design, for lost shuffle output. */
function* retry<Result>(action: () => Action<Result>): Action<Result> {
  for (;;)
    try {
      return yield* action()
    } catch (error) {
      if (!/deal differently|failed to fetch/.test(String(error))) throw error
    }
}

const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0)

/** The local run shares the operators with the cluster, so plain arrays check some of them. */
function* checkOperators(rdd: Rdd<Row>): Action<void> {
  const rows = yield* retry(() => rdd.collect())
  const sums = rdd.reduceByKey((a, b) => a + b, 2)
  const sorted = yield* retry(() => sums.join(rdd.distinct(3), 3).sortByKey(2))
  const actual = yield* retry(() => sorted.map(([key, [total]]) => `${key}:${total}`).collect())
  const expected = [...new Map(rows.map((row) => [`${row}`, row[0]])).values()]
    .sort((a, b) => a - b)
    .map((key) => `${key}:${sum(rows.map((row) => (row[0] === key ? row[1] : 0)))}`)
  if (`${actual}` !== `${expected}`) throw new Error(`got ${actual}, not ${expected}`)
}

function* randomProgram(sc: SparkContext, name: string, throws: boolean): Action<unknown> {
  const random = new Random(name)
  const seen = sc.accumulator()
  // Only some values count, so that a partition's update may be empty in one attempt only.
  const count = (rdd: Rdd<Row>) =>
    rdd.map(([key, value]): Row => {
      if (value % 3 === 1) seen.add(value)
      return [value % 5, key]
    })
  const rdds = [sc.textFile<Row>('/in'), count(sc.parallelize(randomRows(random), 3))]
  for (let step = 0; step < 5; step++) {
    const [last, other, partitions] = [rdds.at(-1)!, random.pick(rdds), random.int(1, 3)]
    // `last` usually derives from `other`, so a rollback must follow either parent.
    const [left, right] = random.chance(1, 2) ? [last, other] : [other, last]
    const rdd = random.pick<() => Rdd<Row>>([
      () => count(last).costing(ms(50)),
      () => last.reduceByKey((a, b) => a + b, partitions),
      () => last.groupByKey().mapValues(sum),
      () => left.cogroup(right).mapValues(([a, b]) => sum(a) + 2 * sum(b)),
      () => left.leftOuterJoin(right.groupByKey(3)).mapValues(([a, b]) => a + sum(b ?? [])),
      () => left.filter(([key]) => key !== 2).union(right.partitionBy(2)),
      () => count(last.repartition(partitions + 1)),
      () => last.repartition(3).costing(ms(100)),
    ])()
    rdds.push(random.chance(1, 3) ? rdd.cache() : rdd)
    const choice = random.int(0, 9)
    if (choice === 0) yield* retry(() => rdd.checkpoint())
    if (choice === 1) yield* retry(() => rdd.count())
    if (choice === 2) yield* retry(() => other.foreach(([key]) => seen.add(key)))
    if (choice === 3) other.unpersist()
    if (choice === 4) rdds.push(yield* retry(() => rdd.sortByKey()))
    if (choice !== 5) continue
    yield* retry(() => rdd.save(`/${name}/${step}`))
    rdds.push(sc.textFile(`/${name}/${step}`))
  }
  const last = rdds.at(-1)!
  if (random.chance(1, 4)) yield* checkOperators(last)
  else if (random.chance(1, 2)) yield* retry(() => last.save(`/${name}/last`))
  else yield* retry(() => last.collect())
  if (!throws) return seen.value
  return yield* sc.parallelize([0, 1], 2).foreach(() => {
    throw new Error('a bad task')
  })
}

function createCluster(seed: number, bug: string) {
  const random = new Random(`spark/${seed}`)
  const throwing = Array.from({ length: random.pick([1, 1, 2]) }, () => random.chance(1, 5))
  const options = randomCluster(random)
  const cluster = sparkCluster({
    ...(bug !== '' && { bug: bug as SparkBug }),
    ...options,
    parallelism: 2,
    cacheSize: random.pick([150, 10_000]),
    shuffleService: random.chance(1, 2),
    maxStageAttempts: random.pick([2, 4]),
    applications: throwing.map((throws, index) => ({
      ...randomSubmission(random, index),
      program: (sc: SparkContext) => randomProgram(sc, `${seed}-${index}`, throws),
    })),
  })
  const error = new RegExp(`failed ${options.maxAttempts} times: a bad task`)
  return { cluster, expectedErrors: throwing.map((throws) => (throws ? error : null)) }
}

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    /** The seed of the cluster's options, its data and its programs. */
    workload: 1,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, workload, ...faults }) => ({
    title: 'Random programs on random clusters match a local run while executors and HDFS fail',
    unboundedOutages: true,
    swarm,
    ...createWorld(createCluster(workload, bug), faults),
    reaches: [sometimes('a worker is lost')],
  }),
)
