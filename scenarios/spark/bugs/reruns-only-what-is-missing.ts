import { scenario } from 'lightcone'
import { resultsEqualLocalRun } from 'lightcone/spark'
import { lostRepartition } from '../lost-repartition.ts'

const { spark, world } = lostRepartition((repartitioned) => repartitioned.distinct(2).count(), {
  bug: 'reruns-only-what-is-missing',
})

export default scenario({
  title:
    'One map of a repartition re-runs and distributes differently: 16 distinct numbers become 15',
  ...world,
  violates: [resultsEqualLocalRun(spark)],
})
