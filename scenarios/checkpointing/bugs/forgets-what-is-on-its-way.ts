import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { chandyLamport, snapshotsAreConsistent, tokenRing } from 'lightcone/checkpointing'

const process = tokenRing()
const bug = 'forgets-what-is-on-its-way'

export default scenario({
  title:
    'The token is in flight during a snapshot that records no channel state, so the snapshot has no token',
  nodes: {
    ...cluster(2, chandyLamport({ process, bug })),
    watcher: chandyLamport({ process, snapshotEvery: ms(10), bug }),
  },
  network: { latency: uniform(ms(1), ms(10)), order: 'fifo' },
  until: seconds(1),
  violates: [snapshotsAreConsistent],
})
