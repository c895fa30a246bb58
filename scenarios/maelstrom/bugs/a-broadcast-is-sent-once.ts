import { ms, partitions, scenario } from 'lightcone'
import { maelstrom } from 'lightcone/maelstrom'

const { holds, ...parts } = maelstrom('../../../examples/maelstrom/broadcast.js', {
  workload: 'broadcast',
  operations: 10,
  program: { args: ['--once'] },
})

/** A briefly partitioned node never receives the messages sent in the meantime. */
export default scenario({
  title: 'A broadcast that is sent once does not cross a partition',
  ...parts,
  faults: [partitions({ every: ms(500), lastFor: [ms(100), ms(500)] })],
  violates: [holds[0]],
})
