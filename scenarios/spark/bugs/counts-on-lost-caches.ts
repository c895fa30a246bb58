import { crash, scenario, seconds } from 'lightcone'
import { eachPartitionCanBeComputed, type SparkContext, sparkCluster } from 'lightcone/spark'
import { range } from '../../big-data/sample-data.ts'

function* program(sc: SparkContext) {
  const numbers = sc.parallelize(range(8), 4).cache()
  return [yield* numbers.count(), yield* numbers.collect()]
}

const spark = sparkCluster({
  bug: 'counts-on-lost-caches',
  applications: [{ name: 'twice', program }],
})

export default scenario({
  title:
    "The driver keeps scheduling tasks against a dead executor's cached partition, and never recomputes it",
  nodes: spark.nodes,
  machines: spark.machines,
  faults: [{ when: ({ driver }) => driver.actions.length > 0, fault: crash('w3') }],
  until: seconds(8),
  violates: [eachPartitionCanBeComputed],
})
