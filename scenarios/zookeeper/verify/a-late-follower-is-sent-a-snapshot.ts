import { scenario } from 'lightcone'
import { smallEnsemble } from './small-ensemble.ts'

export default scenario({
  title: 'Whenever the third server joins, a diff or a snapshot synchronizes it',
  ...smallEnsemble(3, { synchronous: true }, { snapCount: 1 }),
})
