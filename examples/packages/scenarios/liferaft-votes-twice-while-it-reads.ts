import { scenario, seconds } from 'lightcone'
import { oneLeaderPerTerm, servers } from '../elections.ts'

/**
 * liferaft checks whether it has voted (index.js:218), awaits its log (line 229) and only then
 * records its vote (line 246). A second request in between is also granted. This needs no fault,
 * only two candidates and disk latency. Timeouts of 150 to 165 ms make it frequent; with the
 * default of up to 300 ms, seed 20 shows it.
 */
export default scenario({
  title: 'liferaft votes twice in a term while it reads its log',
  nodes: servers({
    env: { LOG: 'last.json', ELECTION_MAX: '165 ms' },
    files: { 'last.json': '{ "index": 0, "term": 0 }' },
  }),
  until: seconds(1),
  violates: [oneLeaderPerTerm],
})
