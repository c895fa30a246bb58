import { at, cluster, ms, partition, partitionOneWay, scenario, seconds } from 'lightcone'
import { crdtClient, crdtReplica, dataMeansItsUpdates, orSet } from 'lightcone/crdts'

/** Adds x, and removes it again. */
const client = (replica: string, pause: number) =>
  crdtClient({
    replica,
    updates: (_random, _client, number) => ({ f: number === 1 ? 'add' : 'remove', value: 'x' }),
    operations: 2,
    thinkTime: [pause, pause],
  })

export default scenario({
  title: 'An element present on both sides of a merge may have been removed on both',
  nodes: {
    ...cluster(
      3,
      crdtReplica({ data: orSet, gossipEvery: ms(10), deltas: false, bug: 'keeps-what-both-have' }),
    ),
    client1: client('n1', ms(100)),
    client2: client('n2', ms(250)),
  },
  faults: [
    // The third replica copies the first one's state and misses the removal.
    at(ms(180), partition([['n1'], ['n3']], { lasts: ms(170) })),
    // The second receives nothing, and tells only the first that it also has the element.
    at(0, partitionOneWay(['n1', 'n3'], ['n2'], { lasts: ms(520) })),
    at(0, partitionOneWay(['n2'], ['n1'], { lasts: ms(300) })),
    at(ms(350), partitionOneWay(['n2'], ['n1'], { lasts: ms(170) })),
    at(0, partitionOneWay(['n2'], ['n3'], { lasts: ms(520) })),
  ],
  until: seconds(1),
  violates: [dataMeansItsUpdates(orSet)],
})
