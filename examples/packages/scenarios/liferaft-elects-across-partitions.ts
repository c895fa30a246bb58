import { ms, partitions, scenario, seconds } from 'lightcone'
import { oneLeaderPerTerm, servers } from '../elections.ts'

/** Checking and recording the vote happen without an `await` in between. */
export default scenario({
  title: 'Without a log and without crashes, liferaft elects one leader a term',
  nodes: servers(),
  faults: [partitions({ every: ms(500), lastFor: [ms(100), seconds(1)] })],
  until: seconds(5),
  holds: [oneLeaderPerTerm],
})
