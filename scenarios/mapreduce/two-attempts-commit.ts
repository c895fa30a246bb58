import { scenario, sometimes } from 'lightcone'
import { everyJobSucceeds, mapReduceSafety } from 'lightcone/mapreduce'
import { stallingCommitter } from './stalling-committer.ts'

const { hadoop, world } = stallingCommitter()

export default scenario({
  title:
    'A reducer stalls as it commits, and its backup may commit only once the master has undone that',
  ...world,
  holds: [...mapReduceSafety(hadoop), everyJobSucceeds],
  reaches: [sometimes('a second attempt may not commit'), sometimes('a lost committer is fenced')],
})
