import { scenario } from 'lightcone'
import { resultsEqualLocalRun } from 'lightcone/spark'
import { lostRepartition } from '../lost-repartition.ts'

const { spark, world } = lostRepartition((repartitioned) => repartitioned.collect(), {
  bug: 'keeps-partial-results',
})

export default scenario({
  title:
    'Three partitions come from one run of a repartition and the fourth from another: some numbers are duplicated, others lost',
  ...world,
  violates: [resultsEqualLocalRun(spark)],
})
