import { ms, scenario } from 'lightcone'
import { sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

const { nodes, topKOfOneIndex } = searchCluster(
  { documents: sampleDocuments(40), scoring: 'local' },
  { users: searchUsers() },
)

export default scenario({
  title: 'Shards that score with local document frequencies change the ranking',
  nodes,
  until: ms(200),
  violates: [topKOfOneIndex],
})
