import { ms, partitions, scenario } from 'lightcone'
import { maelstrom } from 'lightcone/maelstrom'

/** Each node forwards new messages to its neighbours, retrying until they acknowledge. */
export default scenario({
  title: 'A broadcast that is sent until it is acknowledged reaches every node',
  ...maelstrom('../../examples/maelstrom/broadcast.js', { workload: 'broadcast', operations: 10 }),
  faults: [partitions({ every: ms(500), lastFor: [ms(100), ms(500)] })],
})
