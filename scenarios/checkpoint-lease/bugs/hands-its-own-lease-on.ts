import { at, crash, ms, scenario, seconds } from 'lightcone'
import { checkpointingReplica, oneCheckpointAtATime } from 'lightcone/checkpoint-lease'

const replica = (electionTimeoutMaxMs: number) =>
  checkpointingReplica({
    takes: seconds(2),
    lease: seconds(5),
    electionTimeout: [ms(150), ms(electionTimeoutMaxMs)],
    bug: 'hands-its-own-lease-on',
  })

export default scenario({
  title:
    'A leader reassigns its own lease, restarts and finds it in its log: two replicas take checkpoints',
  // The first leader is n1, and the second n2, which has the first lease.
  nodes: { n1: replica(160), n2: replica(400), n3: replica(3_000) },
  faults: [
    at(ms(500), crash('n1', { lasts: ms(700) })),
    at(ms(1_400), crash('n2', { lasts: ms(300) })),
  ],
  until: ms(2_200),
  violates: [oneCheckpointAtATime],
})
