import { crashes, ms, scenario, seconds } from 'lightcone'
import { mutualExclusion, nodes } from '../locking.ts'

/**
 * Not a bug in the package: the algorithm requires servers to persist their keys, or to stay down
 * until all locks have expired.
 */
export default scenario({
  title: 'redlock grants a lock twice if servers restart immediately',
  nodes: nodes(),
  faults: [crashes({ every: ms(150), downFor: [ms(1), ms(10)] })],
  until: seconds(3),
  violates: [mutualExclusion],
})
