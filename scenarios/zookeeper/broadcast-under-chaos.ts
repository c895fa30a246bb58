import {
  chaos,
  cluster,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { everyServerIsSynchronized, zab, zabInvariants } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const

export default scenario({
  title: 'Five servers deliver transactions in the same order under chaos',
  nodes: {
    ...cluster(5, zab({ tick: ms(200), snapCount: 5 })),
    ...cluster(3, logClient({ servers, operations: 15 }), 'c'),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(20),
  holds: [
    ...zabInvariants,
    linearizable(keyValueModel()),
    everyOperationReturns(),
    everyServerIsSynchronized(),
  ],
  reaches: [
    sometimes('a leader is established'),
    sometimes('a leader steps down'),
    sometimes('a follower is sent a snapshot'),
  ],
})
