import { at, ms, scenario, seconds, slow, sometimes } from 'lightcone'
import { everyApplicationSucceeds, sparkCluster, sparkSafety } from 'lightcone/spark'
import { range } from '../big-data/sample-data.ts'

const spark = sparkCluster({
  speculation: true,
  applications: [
    {
      name: 'sum',
      program: (sc) =>
        sc
          .parallelize(range(8))
          .costing(seconds(1))
          .reduce((a, b) => a + b),
    },
  ],
})

export default scenario({
  title:
    'One executor is twenty times as slow, and copies of its tasks end the job in three seconds',
  nodes: spark.nodes,
  machines: spark.machines,
  faults: [at(ms(50), slow('w1', 20))],
  until: seconds(4),
  holds: [...sparkSafety(spark), everyApplicationSucceeds],
  reaches: [sometimes('a backup attempt wins')],
})
