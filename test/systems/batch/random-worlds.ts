import { chaos, crashes, ms, Random, type Scenario, scenario, seconds } from 'lightcone'
import {
  type BatchClusterOptions,
  everyJobSucceeds,
  mapReduceCluster,
  mapReduceJob,
  mapReduceSafety,
} from 'lightcone/mapreduce'
import {
  type Action,
  everyApplicationSucceeds,
  type Pair,
  type Rdd,
  type SparkContext,
  sparkCluster,
  sparkSafety,
} from 'lightcone/spark'

type Row = Pair<number, number>

const randomRows = (random: Random) =>
  Array.from({ length: random.int(0, 12) }, (): Row => [random.int(0, 5), random.int(0, 9)])

function randomCluster(random: Random): BatchClusterOptions {
  const policy = random.pick(['fifo', 'fair', 'drf'] as const)
  return {
    policy,
    ...(policy !== 'fifo' && random.chance(1, 2) && { preemptAfter: ms(300) }),
    racks: random.int(1, 2),
    machinesPerRack: random.int(1, 3),
    cpus: random.int(1, 2),
    memory: 3,
    speculation: random.chance(1, 2),
    localityWait: random.pick([0, ms(200)]),
    workerTimeout: random.pick([ms(600), seconds(30)]),
    taskOverhead: random.pick([ms(30), ms(300)]),
    files: { '/in/a': randomRows(random), '/in/b': randomRows(random) },
    hdfs: {
      blockSize: 100,
      packetSize: 100,
      heartbeat: seconds(10),
      timeout: seconds(5),
      standby: random.chance(1, 10),
    },
  }
}

const randomSubmission = (random: Random, index: number) => ({
  name: `job${index}`,
  at: ms(random.int(0, 1_000)),
  demand: { cpus: 1, memory: random.int(0, 3) },
})

/**
 * Any number of nodes except the master crash. The master is partitioned and paused like the
 * others.
 */
function createScenario(
  random: Random,
  { nodes, machines }: Pick<Scenario, 'nodes' | 'machines'>,
  holds: Scenario['holds'],
): Scenario {
  const [master, ...others] = Object.keys(nodes) as [string, ...string[]]
  const exposed = { ...nodes[master]!, definition: { ...nodes[master]!.definition, client: false } }
  const lastFor = [ms(5), seconds(3)] as const
  return scenario({
    title: 'Random jobs on a random cluster',
    nodes: { ...nodes, [master]: exposed },
    machines,
    hardware: random.pick([{}, {}, { disk: 2_000, card: 1_000_000 }]),
    faults: [
      chaos({ exclude: ['crash'], every: ms(600), lastFor }),
      crashes({
        every: random.pick([ms(300), seconds(2)]),
        downFor: lastFor,
        nodes: others,
        atMost: others.length,
      }),
    ],
    healAt: seconds(8),
    until: seconds(300),
    holds,
  })
}

export function randomMapReduce(seed: number): Scenario {
  const random = new Random(`mapreduce/${seed}`)
  const jobs = Array.from({ length: random.int(1, 3) }, (_, index) =>
    mapReduceJob<Row, number, number>({
      ...randomSubmission(random, index),
      input: index > 0 && random.chance(1, 2) ? [`/out/${index - 1}`, '/in/a'] : '/in',
      output: `/out/${index}`,
      reducers: random.int(0, 4),
      skipBadRecords: true,
      map([key, value], { emit, count }) {
        count('values', value)
        emit(value % 7, key)
        if (key === 3 && value === 3) throw new Error('a bad record')
      },
      ...(random.chance(1, 2) && {
        reduce: (key, values, { emit }) =>
          emit(
            key,
            values.reduce((a, b) => (2 * a + b) % 100),
          ),
      }),
    }),
  )
  const hadoop = mapReduceCluster({
    ...randomCluster(random),
    slowStart: random.pick([0, 0.5, 1]),
    jobs,
  })
  return createScenario(random, hadoop, [...mapReduceSafety(hadoop), everyJobSucceeds])
}

function* retry<Result>(action: () => Action<Result>): Action<Result> {
  for (;;)
    try {
      return yield* action()
    } catch (error) {
      if (!/deal differently|failed to fetch/.test(String(error))) throw error
    }
}

function* randomProgram(sc: SparkContext, name: string): Action<unknown> {
  const random = new Random(name)
  const seen = sc.accumulator()
  const rdds = [sc.textFile<Row>('/in'), sc.parallelize(randomRows(random), 3)]
  const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0)
  for (let step = 0; step < 6; step++) {
    const [last, other, partitions] = [rdds.at(-1)!, random.pick(rdds), random.int(1, 3)]
    const rdd = random.pick<() => Rdd<Row>>([
      () =>
        last.map(([key, value]) => {
          seen.add(value)
          return [value % 5, key]
        }),
      () => last.reduceByKey((a, b) => a + b, partitions),
      () => last.groupByKey().mapValues(sum),
      () => last.cogroup(other).mapValues(([a, b]) => sum(a) + 2 * sum(b)),
      () => last.union(other.partitionBy(2)),
      () => last.repartition(partitions),
    ])()
    rdds.push(random.chance(1, 3) ? rdd.cache() : rdd)
    const choice = random.int(0, 11)
    if (choice === 0) yield* retry(() => rdd.checkpoint())
    if (choice === 1) yield* retry(() => rdd.count())
    if (choice === 2) other.unpersist()
    if (choice === 3) rdds.push(yield* retry(() => rdd.sortByKey()))
    if (choice !== 4) continue
    yield* retry(() => rdd.save(`/${name}/${step}`))
    rdds.push(sc.textFile(`/${name}/${step}`))
  }
  return yield* retry(() => rdds.at(-1)!.collect())
}

export function randomSpark(seed: number): Scenario {
  const random = new Random(`spark/${seed}`)
  const applications = Array.from({ length: random.int(1, 2) }, (_, index) => ({
    ...randomSubmission(random, index),
    program: (sc: SparkContext) => randomProgram(sc, `${seed}-${index}`),
  }))
  const spark = sparkCluster({
    ...randomCluster(random),
    parallelism: 2,
    cacheSize: random.pick([100, 10_000]),
    shuffleService: random.chance(1, 2),
    applications,
  })
  return createScenario(random, spark, [...sparkSafety(spark), everyApplicationSucceeds])
}
