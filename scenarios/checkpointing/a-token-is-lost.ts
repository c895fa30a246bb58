import { cluster, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  chandyLamport,
  detectionsAreTrue,
  lostToken,
  snapshotsAreConsistent,
  tokenRing,
} from 'lightcone/checkpointing'

const process = tokenRing({ losesOneIn: 30 })

export default scenario({
  title: 'A token circulates until a process loses it, and a snapshot detects the loss',
  nodes: {
    ...cluster(3, chandyLamport({ process })),
    watcher: chandyLamport({ process, snapshotEvery: ms(50), detect: lostToken }),
  },
  network: { latency: uniform(ms(1), ms(20)), order: 'fifo' },
  until: seconds(2),
  holds: [snapshotsAreConsistent, detectionsAreTrue(lostToken)],
  reaches: [sometimes('lost token is detected')],
})
