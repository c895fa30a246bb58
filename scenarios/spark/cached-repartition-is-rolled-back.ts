import { crash, scenario, seconds, sometimes } from 'lightcone'
import { type SparkContext, type SparkDriver, sparkCluster } from 'lightcone/spark'
import { range } from '../big-data/sample-data.ts'

function* program(sc: SparkContext) {
  const numbers = sc.parallelize(range(18), 4).repartition(4).cache()
  yield* numbers.count()
  return yield* numbers.distinct().collect()
}

const spark = sparkCluster({ cpus: 1, applications: [{ name: 'numbers', program }] })

export default scenario({
  title: 'One cached partition of a repartition is lost, so the other three are discarded too',
  nodes: spark.nodes,
  machines: spark.machines,
  faults: [
    {
      when: ({ driver }: { driver: SparkDriver }) => driver.actions.length === 1,
      fault: crash('w1'),
    },
  ],
  until: seconds(15),
  holds: [...spark.safety, ...spark.liveness],
  reaches: [sometimes('an indeterminate stage is rolled back')],
})
