import { at, crash, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everyApplicationSucceeds,
  type SparkContext,
  sparkCluster,
  sparkSafety,
} from 'lightcone/spark'
import { range } from '../big-data/sample-data.ts'

// lightcone sweep spark/long-lineage-wants-a-checkpoint --vary checkpoint=on,off --measure "job
// time"
export default scenario({ checkpoint: 'on' }, ({ checkpoint }) => {
  function* program(sc: SparkContext) {
    let state = sc.parallelize(range(4), 4)
    for (let round = 1; round <= 8; round++) {
      const next = state
        .map((value) => 3 * value + 1)
        .costing(seconds(1))
        .cache()
      yield* checkpoint === 'on' && round === 6 ? next.checkpoint() : next.count()
      state.unpersist()
      state = next
    }
  }
  const spark = sparkCluster({ measured: true, applications: [{ name: 'rounds', program }] })
  return {
    title:
      'A partition that is lost in the eighth round is rebuilt from a checkpoint of the sixth, and not from the start',
    nodes: spark.nodes,
    machines: spark.machines,
    faults: [at(ms(8_500), crash('w1'))],
    until: seconds(checkpoint === 'on' ? 14 : 25),
    holds: [...sparkSafety(spark), everyApplicationSucceeds],
    reaches: [sometimes('a cached partition is lost')],
  }
})
