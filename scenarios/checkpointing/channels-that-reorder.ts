import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { chandyLamport, payments, snapshotsAreConsistent } from 'lightcone/checkpointing'

const process = payments()

export default scenario({
  title: 'Without FIFO channels, messages overtake markers and snapshots are inconsistent',
  nodes: {
    ...cluster(2, chandyLamport({ process })),
    auditor: chandyLamport({ process, snapshotEvery: ms(50) }),
  },
  network: { latency: uniform(ms(1), ms(20)) },
  until: seconds(1),
  violates: [snapshotsAreConsistent],
})
