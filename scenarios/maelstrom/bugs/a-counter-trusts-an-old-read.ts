import { scenario } from 'lightcone'
import { maelstrom } from 'lightcone/maelstrom'

const { holds, ...parts } = maelstrom('../../../examples/maelstrom/counter.js', {
  workload: 'g-counter',
  operations: 10,
  program: { args: ['--trusting'] },
})

/** Sequential consistency allows a node that never writes to read stale values indefinitely. */
export default scenario({
  title: 'A counter that only reads seq-kv may end with an old sum',
  ...parts,
  violates: [holds[0]],
})
