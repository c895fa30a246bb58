import { at, constant, crash, ms, scenario, sometimes, us } from 'lightcone'
import { answeredWithin, sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

const { nodes, topKOfOneIndex } = searchCluster(
  { documents: sampleDocuments(40), deadline: ms(50) },
  { users: searchUsers() },
)

export default scenario({
  title:
    'Both replicas of a shard are down: results arrive at the deadline and name the missing shard',
  nodes,
  network: { latency: constant(us(100)) },
  faults: [at(ms(100), crash('s2r1')), at(ms(100), crash('s2r2'))],
  until: ms(400),
  holds: [topKOfOneIndex, answeredWithin(ms(51))],
  reaches: [sometimes('a result is partial')],
})
