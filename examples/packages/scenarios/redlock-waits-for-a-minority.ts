import { at, pause, scenario, seconds } from 'lightcone'
import { nodes, progress } from '../locking.ts'

/**
 * redlock counts votes only after all servers have responded (redlock.js:411), and has no timeout
 * of its own. With ioredis's `commandTimeout`, which TIMEOUT sets here, the lock is granted.
 */
export default scenario({
  title: 'One paused server out of three blocks redlock',
  nodes: nodes(),
  faults: [at(0, pause('r3'))],
  until: seconds(5),
  violates: [progress],
})
