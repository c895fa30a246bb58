import { scenario, seconds } from 'lightcone'
import {
  everyApplicationSucceeds,
  resultAtEnd,
  type SparkContext,
  sparkCluster,
  sparkSafety,
} from 'lightcone/spark'
import { range } from '../big-data/sample-data.ts'

// The job in Figure 5 of the RDD paper.
function* program(sc: SparkContext) {
  const pairs = () => sc.parallelize(range(6), 2).map((number) => [number % 3, number])
  const grouped = pairs().groupByKey(3).cache()
  yield* grouped.count()
  return yield* grouped.join(pairs().union(pairs())).count()
}

const spark = sparkCluster({ applications: [{ name: 'join', program }] })

export default scenario({
  title: 'One side of a join is cached and partitioned, so of three stages only two run',
  nodes: spark.nodes,
  machines: spark.machines,
  until: seconds(2),
  holds: [
    ...sparkSafety(spark),
    everyApplicationSucceeds,
    resultAtEnd('the join takes two stages', (rows, [, join]) => rows === 12 && join?.stages === 2),
  ],
})
