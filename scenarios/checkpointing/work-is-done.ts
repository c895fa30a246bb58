import { cluster, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  chandyLamport,
  detectionsAreTrue,
  snapshotsAreConsistent,
  spreadingWork,
  termination,
} from 'lightcone/checkpointing'

const process = spreadingWork({ amount: 50 })

export default scenario({
  title:
    'Work spreads between processes, and a snapshot detects termination once none is left or in flight',
  nodes: {
    ...cluster(4, chandyLamport({ process })),
    watcher: chandyLamport({ process, snapshotEvery: ms(20), detect: termination }),
  },
  network: { latency: uniform(ms(1), ms(20)), order: 'fifo' },
  until: seconds(1),
  holds: [snapshotsAreConsistent, detectionsAreTrue(termination)],
  reaches: [sometimes('termination is detected')],
})
