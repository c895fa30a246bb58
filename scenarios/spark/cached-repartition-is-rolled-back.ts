import { crash, scenario, seconds, sometimes } from 'lightcone'
import { type SparkContext, type SparkDriver, sparkCluster } from 'lightcone/spark'
import { range } from '../big-data/sample-data.ts'

function* program(sc: SparkContext) {
  const numbers = sc.parallelize(range(18), 4).repartition(4).cache()
  // A rollback must reach an RDD through its first parent and through its second.
  const extra = sc.parallelize([18], 1)
  const unions = numbers.union(extra).union(extra.union(numbers).cache())
  yield* unions.count()
  return yield* unions.distinct().collect()
}

const spark = sparkCluster({ cpus: 1, applications: [{ name: 'numbers', program }] })

export default scenario({
  title:
    'One cached partition of a repartition is lost, so the others and all derived data are discarded too',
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
