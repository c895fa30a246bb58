/** Random clusters, jobs and faults for the swarm tests of MapReduce and Spark. */
import {
  at,
  chaos,
  crash,
  crashes,
  isolate,
  lateMessages,
  ms,
  type NodeSpec,
  pauses,
  Random,
  type Scenario,
  seconds,
} from 'lightcone'
import {
  type BatchClusterOptions,
  type BatchWorker,
  type Collector,
  type MapReduceBug,
  mapReduceCluster,
  mapReduceJob,
} from 'lightcone/mapreduce'
import {
  type Action,
  type Pair,
  type Rdd,
  type SparkBug,
  type SparkContext,
  sparkCluster,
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
    taskOverhead: random.pick([ms(100), ms(400)]),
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

const sumValues = (key: number, values: number[], { emit }: Collector<number, number>) =>
  emit(
    key,
    values.reduce((a, b) => a + b),
  )

const randomSubmission = (random: Random, index: number) => ({
  name: `job${index}`,
  at: ms(random.int(0, 1_000)),
  demand: { cpus: 1, memory: random.int(0, 3) },
})

/** The values from which both swarm tests draw their parameters. */
export const swarm = {
  workload: Array.from({ length: 1_000 }, (_, index) => index + 1),
  slowDisks: [false, false, true],
  nemesis: [
    'chaos',
    'chaos',
    'chaos',
    'crashes',
    'worker crashes',
    'worker pauses',
    'isolated committers',
    'dead worker',
  ],
}

/**
 * The nodes, faults and properties of a swarm test. The master (the first node) never crashes,
 * because its jobs would fail by design, but it is partitioned and paused like the others.
 */
export function createWorld(
  cluster: Pick<
    ReturnType<typeof sparkCluster>,
    'machines' | 'workers' | 'servers' | 'safety' | 'liveness'
  > & { readonly nodes: Readonly<Record<string, NodeSpec>> },
  { slowDisks, nemesis }: { readonly slowDisks: boolean; readonly nemesis: string },
) {
  const { nodes, machines, workers, servers } = cluster
  const others = servers.slice(1)
  const lastFor = [ms(5), seconds(3)] as const
  const workerCrashes = crashes({
    nodes: workers,
    atMost: workers.length,
    every: ms(400),
    downFor: [ms(5), ms(500)],
  })
  const faultsByNemesis: Record<string, Scenario['faults']> = {
    chaos: [chaos({ nodes: servers, exclude: ['crash'], every: ms(150), lastFor }), workerCrashes],
    crashes: [crashes({ nodes: others, atMost: others.length, every: ms(300), downFor: lastFor })],
    'worker crashes': [workerCrashes],
    'worker pauses': [pauses({ nodes: workers, atMost: workers.length, every: ms(200), lastFor })],
    'isolated committers': workers.map((worker) => ({
      when: (states: Record<string, unknown>) =>
        Object.values((states[worker] as BatchWorker).attempts).some(
          ({ phase }) => phase === 'committing',
        ),
      fault: isolate(worker, { lasts: seconds(3) }),
    })),
    'dead worker': workers.length > 1 ? [at(ms(900), crash('w1'))] : [],
  }
  // Without `healAt` the worker never restarts, so its output must be recomputed elsewhere.
  const heals = nemesis !== 'dead worker'
  return {
    nodes,
    machines,
    hardware: slowDisks ? { disk: 2_000, card: 1_000_000 } : {},
    faults: [
      ...faultsByNemesis[nemesis]!,
      ...(heals ? [lateMessages({ every: ms(500), by: [ms(50), seconds(2)] })] : []),
    ],
    ...(heals && { healAt: seconds(8) }),
    until: seconds(200),
    holds: [...cluster.safety, ...cluster.liveness],
  }
}

export function randomMapReduce(seed: number, bug: string) {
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
      ...(random.chance(1, 4) && { combine: sumValues, reduce: sumValues }),
    }),
  )
  return mapReduceCluster({
    ...(bug !== '' && { bug: bug as MapReduceBug }),
    ...randomCluster(random),
    slowStart: random.pick([0, 0.5, 1]),
    jobs,
  })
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
      () => last.repartition(3).cache(),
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

export function randomSpark(seed: number, bug: string) {
  const random = new Random(`spark/${seed}`)
  const applications = Array.from({ length: random.int(1, 2) }, (_, index) => ({
    ...randomSubmission(random, index),
    program: (sc: SparkContext) => randomProgram(sc, `${seed}-${index}`),
  }))
  return sparkCluster({
    ...(bug !== '' && { bug: bug as SparkBug }),
    ...randomCluster(random),
    parallelism: 2,
    cacheSize: random.pick([100, 10_000]),
    shuffleService: random.chance(1, 2),
    applications,
  })
}
