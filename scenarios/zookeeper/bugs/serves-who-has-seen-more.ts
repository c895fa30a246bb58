import {
  at,
  cluster,
  constant,
  crash,
  ms,
  orderedSequential,
  partition,
  registerWorkload,
  scenario,
} from 'lightcone'
import { zookeeper, zookeeperStoreClient } from 'lightcone/zookeeper'

const client = {
  servers: ['n2', 'n3', 'n1'],
  workload: registerWorkload({ keys: 1 }),
  operations: 60,
  thinkTime: [0, ms(20)],
} as const

export default scenario({
  title:
    'A client moves to a server whose leader has been replaced, and sees older data than before',
  nodes: {
    ...cluster(
      5,
      zookeeper({
        tick: ms(50),
        syncLimit: 2,
        finalizeWait: ms(5),
        bug: 'serves-who-has-seen-more',
      }),
    ),
    ...cluster(4, zookeeperStoreClient(client), 'c'),
  },
  network: { latency: constant(ms(1)) },
  faults: [
    // For a second the leader does not notice that only n1 can still reach it.
    at(
      ms(500),
      partition([
        ['n1', 'n5'],
        ['n2', 'n3', 'n4'],
      ]),
    ),
    at(ms(900), crash('n3', { lasts: ms(1) })),
  ],
  until: ms(1_500),
  violates: [orderedSequential()],
})
