import { chaos, exponential, ms, percent, poisson, scenario, seconds, sometimes } from 'lightcone'
import { answeredWithin, sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

const { nodes, safety, liveness } = searchCluster(
  {
    documents: sampleDocuments(40),
    shards: 3,
    replicas: 3,
    work: exponential({ mean: ms(5) }),
    tied: true,
    hedge: { after: ms(25) },
    probation: { slowerThan: ms(50) },
    deadline: ms(80),
    spareCategories: 1,
  },
  { users: searchUsers({ arrivals: poisson(30), categories: 2, clicks: percent(30) }) },
)

export default scenario({
  title: 'Results are correct for the shards that they cover, under chaos',
  nodes,
  faults: [chaos({ every: ms(100), lastFor: [ms(50), ms(600)] })],
  healAt: ms(1_500),
  until: seconds(2),
  holds: [...safety, ...liveness, answeredWithin(ms(110))],
  reaches: [sometimes('a hedge wins'), sometimes('a result is partial')],
})
