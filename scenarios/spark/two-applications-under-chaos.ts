import { chaos, ms, scenario, seconds, sometimes } from 'lightcone'
import { everyApplicationSucceeds, type SparkContext, sparkCluster } from 'lightcone/spark'
import { generateLines, range } from '../big-data/sample-data.ts'

function* words(sc: SparkContext) {
  const lines = sc.accumulator()
  const all = sc
    .textFile('/text')
    .flatMap((line) => {
      lines.add(1)
      return line.trim().split(' ')
    })
    .cache()
  const counts = all
    .map((word) => [word, 1])
    .reduceByKey((a, b) => a + b)
    .cache()
  yield* counts.checkpoint()
  const initials = all.filter((word) => word < 'n').map((word) => [word, word[0]])
  return yield* counts.join(initials).collect()
}

function* numbers(sc: SparkContext) {
  const distinct = sc.parallelize(range(9), 3).repartition(3).cache().distinct()
  // A job fails if it has delivered partial results and its repartition must re-run, so retry.
  for (;;)
    try {
      return yield* distinct.collect()
    } catch (error) {
      if (!String(error).includes('would deal differently')) throw error
    }
}

const spark = sparkCluster({
  files: { '/text': generateLines(6) },
  hdfs: { blockSize: 40, packetSize: 40 },
  parallelism: 2,
  cacheSize: 80,
  taskOverhead: seconds(1),
  policy: 'fair',
  speculation: true,
  localityWait: ms(300),
  workerTimeout: seconds(2),
  maxStageAttempts: 20,
  applications: [
    { name: 'words', program: words },
    { name: 'numbers', program: numbers, at: seconds(1) },
  ],
})

export default scenario({
  title:
    'Two programs cache, shuffle, join and checkpoint under chaos, HDFS included, and match a local run',
  nodes: spark.nodes,
  machines: spark.machines,
  faults: [chaos({ every: ms(700), lastFor: [ms(10), seconds(4)] })],
  healAt: seconds(8),
  until: seconds(60),
  holds: [...spark.safety, everyApplicationSucceeds],
  reaches: [sometimes('a stage runs again'), sometimes('a cached partition is evicted')],
})
