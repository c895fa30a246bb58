import { scenario } from 'lightcone'
import { everyApplicationSucceeds } from 'lightcone/spark'
import { lostShuffleFiles } from '../lost-shuffle-files.ts'

export default scenario({
  title:
    'Each of the four lost map outputs of a host costs the stage an attempt, and it has only four',
  ...lostShuffleFiles({ bug: 'strikes-off-one-output' }).world,
  violates: [everyApplicationSucceeds],
})
