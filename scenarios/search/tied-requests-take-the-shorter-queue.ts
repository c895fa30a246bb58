import { constant, exponential, ms, poisson, scenario, seconds, sometimes, us } from 'lightcone'
import { eachDocumentOnce, sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

// `sweep search/tied-requests-take-the-shorter-queue --vary requests=single,tied`
export default scenario({ requests: 'tied' }, ({ requests }) => {
  const { nodes, topKOfOneIndex } = searchCluster(
    {
      documents: sampleDocuments(40),
      shards: 2,
      work: exponential({ mean: ms(10) }),
      deadline: seconds(1),
      tied: requests === 'tied',
    },
    { users: searchUsers({ arrivals: poisson(140) }) },
  )
  return {
    title: 'A query is queued at two replicas, and the first to start it cancels the other',
    nodes,
    network: { latency: constant(us(100)) },
    until: ms(500),
    holds: [topKOfOneIndex, eachDocumentOnce],
    reaches: [sometimes('a query is cancelled in its queue')],
  }
})
