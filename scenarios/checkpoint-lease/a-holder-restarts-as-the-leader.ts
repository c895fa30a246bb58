import { at, crash, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { checkpointingReplica, checkpointLeaseCluster } from 'lightcone/checkpoint-lease'

const timing = { takes: seconds(1), lease: seconds(3) }
const { safety, liveness } = checkpointLeaseCluster({ servers: 2, ...timing })

export default scenario({
  title: 'A holder that restarts and is elected finds its lease in the log, and does not use it',
  nodes: {
    n1: checkpointingReplica({ ...timing, electionTimeout: [ms(150), ms(160)] }),
    n2: checkpointingReplica({ ...timing, electionTimeout: [ms(300), ms(310)] }),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  // n1 leads, and n2 has the first lease. n1 is back just in time to vote for n2.
  faults: [
    at(ms(500), crash('n1', { lasts: ms(250) })),
    at(ms(500), crash('n2', { lasts: ms(10) })),
  ],
  healAt: ms(750),
  until: seconds(5),
  seeds: 5,
  holds: [...safety, ...liveness],
  reaches: [
    sometimes(
      'n2 passes over its lease',
      checkpointingReplica,
      ([, n2]) => n2?.executed === 1 && n2.checkpointed === 0 && !n2.isTaking,
    ),
    // The second lease would last beyond the end of the run.
    sometimes('a report ends a lease early', checkpointingReplica, ([n1]) => n1?.executed === 3),
  ],
})
