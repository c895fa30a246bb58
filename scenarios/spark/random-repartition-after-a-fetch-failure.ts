import { scenario, sometimes } from 'lightcone'
import { everyApplicationSucceeds, sparkSafety } from 'lightcone/spark'
import { lostRepartition } from './lost-repartition.ts'

const { spark, world } = lostRepartition((repartitioned) => repartitioned.distinct(2).count())

export default scenario({
  title:
    'A re-run repartition distributes records differently, so everything derived from the first run is discarded',
  ...world,
  holds: [...sparkSafety(spark), everyApplicationSucceeds],
  reaches: [sometimes('an indeterminate stage is rolled back')],
})
