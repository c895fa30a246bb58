import { at, crash, ms, seconds } from 'lightcone'
import {
  type Action,
  type Rdd,
  type SparkBug,
  type SparkContext,
  sparkCluster,
} from 'lightcone/spark'
import { range } from '../big-data/sample-data.ts'

/**
 * Numbers are randomly repartitioned into four. w1 crashes with one reading task, after the others
 * have fetched all their input.
 */
export function lostRepartition(
  use: (repartitioned: Rdd<number>) => Action<unknown>,
  planted: { bug?: SparkBug } = {},
) {
  const program = (sc: SparkContext) =>
    use(sc.parallelize(range(16), 4).repartition(4).costing(ms(100)))
  const spark = sparkCluster({ applications: [{ name: 'numbers', program }], ...planted })
  const faults = [at(ms(500), crash('w1'))]
  return {
    spark,
    world: { nodes: spark.nodes, machines: spark.machines, faults, until: seconds(6) },
  }
}
