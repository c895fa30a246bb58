import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { chandyLamport, snapshotsAreConsistent, tokenRing } from 'lightcone/checkpointing'

const process = tokenRing()
const bug = 'the-marker-leaves-late'

export default scenario({
  title:
    'A process records that it has the token, and sends it on before the marker: the snapshot has two',
  nodes: {
    ...cluster(2, chandyLamport({ process, bug })),
    watcher: chandyLamport({ process, snapshotEvery: ms(10), bug }),
  },
  network: { latency: uniform(ms(1), ms(10)), order: 'fifo' },
  until: seconds(1),
  violates: [snapshotsAreConsistent],
})
