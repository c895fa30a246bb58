import { scenario, seconds } from 'lightcone'
import { oneCommandPerIndex, servers } from '../logs.ts'

/**
 * liferaft reads the last index (log.js:58) and then awaits the write of the next (line 74). A
 * second command in between gets the same index, and each node keeps the one it wrote last. No
 * fault is needed.
 */
export default scenario({
  title: 'liferaft gives two commands one index',
  nodes: servers(2),
  until: seconds(1),
  violates: [oneCommandPerIndex],
})
