import { at, crash, isolate, ms, scenario, seconds } from 'lightcone'
import { oneLeaderPerTerm, servers } from '../elections.ts'

/**
 * The term and vote are only in memory (index.js:83 and 113), although Raft requires them on disk.
 * The leader is isolated, its followers restart, and they elect another leader for the same term.
 */
export default scenario({
  title: 'liferaft forgets its term and its vote in a crash',
  nodes: servers(),
  faults: [
    at(seconds(1), isolate('n1')),
    at(seconds(1), crash('n2', { lasts: ms(5) })),
    at(seconds(1), crash('n3', { lasts: ms(5) })),
  ],
  until: seconds(2),
  violates: [oneLeaderPerTerm],
})
