import { constant, ms, scenario, seconds } from 'lightcone'
import {
  chandyLamport,
  payments,
  snapshotsAreConsistent,
  snapshotsHaveBeen,
} from 'lightcone/checkpointing'

const process = payments()

export default scenario({
  title: 'A snapshot shows a global state that never actually occurred (Example 2.2)',
  nodes: {
    p: chandyLamport({ process, snapshotEvery: ms(10), actEvery: ms(11) }),
    q: chandyLamport({ process, actEvery: ms(13) }),
  },
  network: { latency: constant(ms(5)), order: 'fifo' },
  until: seconds(1),
  holds: [snapshotsAreConsistent],
  violates: [snapshotsHaveBeen],
})
