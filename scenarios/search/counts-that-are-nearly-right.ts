import { ms, scenario } from 'lightcone'
import { sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

const { nodes, countsWithinTheirError, countsAreExact } = searchCluster(
  { documents: sampleDocuments(100), spareCategories: 0 },
  { users: searchUsers({ categories: 3 }) },
)

export default scenario({
  title:
    'Each shard reports only its three largest categories, so the sums are too low, within a known error',
  nodes,
  until: ms(200),
  holds: [countsWithinTheirError],
  violates: [countsAreExact],
})
