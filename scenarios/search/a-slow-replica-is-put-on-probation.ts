import { at, constant, ms, scenario, seconds, slow, sometimes, us } from 'lightcone'
import { sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

const { nodes, topKOfOneIndex } = searchCluster(
  { documents: sampleDocuments(40), shards: 2, probation: { slowerThan: ms(20) } },
  { users: searchUsers() },
)

export default scenario({
  title: 'A slow replica gets only shadow queries until it is fast again',
  nodes,
  network: { latency: constant(us(100)) },
  faults: [at(ms(100), slow('s1r1', 20, { lasts: ms(500) }))],
  until: seconds(1),
  holds: [topKOfOneIndex],
  reaches: [sometimes('a leaf is put on probation'), sometimes('a leaf is back from probation')],
})
