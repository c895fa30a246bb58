import { bimodal, constant, evenly, mean, ms, percent, scenario, seconds, us } from 'lightcone'
import { sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

// 1 − 0.99¹⁰⁰ = 63.4%. `sweep search/one-slow-leaf-in-a-hundred --vary shards=1,10,100` shows the
// effect of fan-out.
export default scenario({ shards: 100 }, ({ shards }) => {
  const { nodes, topKOfOneIndex } = searchCluster(
    {
      documents: sampleDocuments(40),
      shards,
      replicas: 1,
      work: bimodal({ usual: constant(ms(1)), tail: constant(ms(100)), rarely: percent(1) }),
    },
    { users: searchUsers({ arrivals: evenly(8) }) },
  )
  return {
    title:
      'Each leaf is slow once in a hundred queries, and a search over a hundred of them is slow two times in three',
    nodes,
    network: { latency: constant(us(100)) },
    until: seconds(1),
    holds: [topKOfOneIndex, mean('the tail is the rule', 'latency', { above: ms(30) })],
  }
})
