import { scenario } from 'lightcone'
import { oneFillAtATime } from 'lightcone/caching'
import { herd } from '../herd-waits-for-one-fill.ts'

export default scenario({
  title: 'A thundering herd: every client that misses a hot key queries the database',
  ...herd({ bug: 'leases-to-every-miss' }),
  violates: [oneFillAtATime],
})
