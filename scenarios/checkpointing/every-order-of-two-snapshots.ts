import { ms, scenario, seconds } from 'lightcone'
import { chandyLamport, snapshotsAreConsistent, tokenRing } from 'lightcone/checkpointing'

const process = tokenRing()

export default scenario({
  title:
    'Two processes start snapshots concurrently while passing a token, in every order of events',
  nodes: {
    alice: chandyLamport({ process, snapshotEvery: ms(10) }),
    bob: chandyLamport({ process, snapshotEvery: ms(10) }),
  },
  network: { order: 'fifo' },
  until: seconds(1),
  holds: [snapshotsAreConsistent],
  verify: { network: 'ordered', timeouts: 3 },
})
