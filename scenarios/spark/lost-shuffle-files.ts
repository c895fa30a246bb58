import { ms, seconds, wipe } from 'lightcone'
import { type SparkBug, type SparkContext, type SparkDriver, sparkCluster } from 'lightcone/spark'
import { generateLines } from '../big-data/sample-data.ts'

/**
 * A word count is used twice. In between, w1 loses its disk and a quarter of the map output,
 * unnoticed by the driver.
 */
export function lostShuffleFiles(planted: { bug?: SparkBug } = {}) {
  function* program(sc: SparkContext) {
    const seen = sc.accumulator()
    const counts = sc
      .parallelize(generateLines(16), 16)
      .flatMap((line) => {
        seen.add(1)
        return line.trim().split(' ')
      })
      .map((word) => [word, 1])
      .reduceByKey((a, b) => a + b, 1)
    return { words: yield* counts.count(), counts: yield* counts.collect(), lines: seen.value }
  }
  const spark = sparkCluster({
    cpus: 4,
    shuffleService: true,
    applications: [{ name: 'word-count', program }],
    ...planted,
  })
  const faults = [
    {
      when: ({ driver }: { driver: SparkDriver }) => driver.actions.length === 1,
      fault: wipe('w1', { lasts: ms(100) }),
    },
  ]
  return {
    spark,
    world: { nodes: spark.nodes, machines: spark.machines, faults, until: seconds(8) },
  }
}
