import { crashes, ms, partitions, pauses, scenario, seconds, sometimes } from 'lightcone'
import { mutualExclusion, nodes } from '../locking.ts'

/** Commands time out, and a crashed server stays down for longer than a lock's lifetime. */
export default scenario({
  title: 'redlock provides mutual exclusion while servers are paused or partitioned',
  nodes: nodes({ TIMEOUT: '50' }),
  faults: [
    partitions({ every: ms(500), lastFor: [ms(100), seconds(1)] }),
    pauses({ every: seconds(1), lastFor: [ms(50), seconds(1)] }),
    crashes({ every: seconds(2), downFor: [seconds(1), seconds(2)] }),
  ],
  until: seconds(5),
  holds: [mutualExclusion],
  reaches: [sometimes('locks')],
})
