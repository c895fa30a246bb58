import {
  bimodal,
  constant,
  evenly,
  mean,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
  us,
} from 'lightcone'
import { sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'

// `sweep search/hedge-after-the-95th-percentile --vary hedging=off,on`
export default scenario({ hedging: 'on' }, ({ hedging }) => {
  const { nodes, topKOfOneIndex, hedgesWithinBudget } = searchCluster(
    {
      documents: sampleDocuments(40),
      shards: 10,
      work: bimodal({ usual: uniform(ms(1), ms(3)), tail: constant(ms(100)), rarely: percent(1) }),
      hedge: hedging === 'on' ? { percentile: 95 } : null,
    },
    { users: searchUsers({ arrivals: evenly(8) }) },
  )
  return {
    title: 'Hedging the slowest 5% of requests removes the latency tail',
    nodes,
    network: { latency: constant(us(100)) },
    until: seconds(8),
    measures: { warmUp: seconds(3) },
    holds: [
      topKOfOneIndex,
      hedgesWithinBudget,
      mean('searches are quick', 'latency', { below: ms(6) }),
      mean('it takes few requests more', 'requests per shard', { below: 1.08 }),
    ],
    reaches: [sometimes('a hedge wins'), sometimes('a running query is cancelled')],
  }
})
