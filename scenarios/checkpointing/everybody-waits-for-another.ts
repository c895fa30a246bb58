import { cluster, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  borrowers,
  chandyLamport,
  deadlock,
  detectionsAreTrue,
  snapshotsAreConsistent,
} from 'lightcone/checkpointing'

const process = borrowers()

export default scenario({
  title:
    'Processes wait for each other in a cycle, and a snapshot detects the deadlock without false positives',
  nodes: {
    ...cluster(4, chandyLamport({ process, actEvery: [ms(1), ms(200)] })),
    watcher: chandyLamport({
      process,
      actEvery: [ms(1), ms(200)],
      snapshotEvery: ms(30),
      detect: deadlock,
    }),
  },
  network: { latency: uniform(ms(1), ms(10)), order: 'fifo' },
  until: seconds(1),
  holds: [snapshotsAreConsistent, detectionsAreTrue(deadlock)],
  reaches: [sometimes('deadlock is detected')],
})
