import { scenario } from 'lightcone'
import { oneAttemptCommits } from 'lightcone/mapreduce'
import { stallingCommitter } from '../stalling-committer.ts'

const { hadoop, world } = stallingCommitter({ bug: 'lets-all-commit' })

export default scenario({
  title:
    'A reducer stalls as it commits, its backup commits too, and the output has their part twice',
  ...world,
  violates: [oneAttemptCommits(hadoop)],
})
