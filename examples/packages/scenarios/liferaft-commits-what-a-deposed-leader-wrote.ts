import { at, isolate, ms, scenario, seconds } from 'lightcone'
import { oneCommandPerIndex, servers } from '../logs.ts'

/**
 * A follower compares the index of the previous entry but not its term (index.js:312–315), which
 * Raft requires. An isolated leader keeps its unreplicated entries, and commits them when it learns
 * its successor's commit index (line 333).
 */
export default scenario({
  title: 'liferaft commits what only a deposed leader has written',
  nodes: servers(),
  faults: [at(ms(500), isolate('n1', { lasts: ms(600) }))],
  until: seconds(2),
  violates: [oneCommandPerIndex],
})
