import { scenario, sometimes } from 'lightcone'
import { everyApplicationSucceeds, resultAtEnd, sparkSafety } from 'lightcone/spark'
import { lostShuffleFiles } from './lost-shuffle-files.ts'

const { spark, world } = lostShuffleFiles()

export default scenario({
  title: 'A fetch fails, and only the four maps whose files are lost run again',
  ...world,
  holds: [
    ...sparkSafety(spark),
    everyApplicationSucceeds,
    resultAtEnd('the other twelve do not', (_, [, second]) => second?.tasks === 4 + 1),
  ],
  reaches: [sometimes('a fetch fails')],
})
