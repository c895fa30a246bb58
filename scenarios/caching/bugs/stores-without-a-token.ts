import { scenario } from 'lightcone'
import { noStaleSet } from 'lightcone/caching'
import { race } from '../lease-refuses-a-stale-set.ts'

export default scenario({
  title: 'A stale set: a value read before a delete is stored after it',
  ...race({ bug: 'stores-without-a-token' }),
  violates: [noStaleSet],
})
