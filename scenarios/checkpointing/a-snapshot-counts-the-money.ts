import { always, cluster, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { chandyLamport, moneyIn, payments, snapshotsAreConsistent } from 'lightcone/checkpointing'

const process = payments({ balance: 100 })

export default scenario({
  title:
    'Five processes keep paying each other, and every snapshot accounts for all the money, including payments in flight',
  nodes: {
    ...cluster(3, chandyLamport({ process })),
    // Two initiators take snapshots concurrently.
    auditor: chandyLamport({ process, snapshotEvery: [ms(20), ms(60)] }),
    inspector: chandyLamport({ process, snapshotEvery: [ms(20), ms(60)] }),
  },
  network: { latency: uniform(ms(1), ms(20)), order: 'fifo' },
  until: seconds(1),
  holds: [
    snapshotsAreConsistent,
    always('a snapshot has all the money', chandyLamport, (processes) =>
      processes.every(({ snapshot }) => snapshot === null || moneyIn(snapshot) === 500),
    ),
  ],
  reaches: [
    sometimes('a snapshot is complete'),
    sometimes('money is on its way', chandyLamport, (processes) =>
      processes.some(({ snapshot }) => snapshot !== null && snapshot.messages.length > 0),
    ),
  ],
})
