import {
  cluster,
  constant,
  exponential,
  mean,
  ms,
  percent,
  poisson,
  scenario,
  seconds,
} from 'lightcone'
import { mmc, twoChoicesMean } from 'lightcone/capacity'
import { backend, balancer, type Policy, traffic } from 'lightcone/load-balancing'

const work = ms(10)

export default scenario(
  { policy: 'two-choices', load: 0.7, servers: 20, requests: 1_200 },
  ({ policy, load, servers, requests }) => {
    const backends = cluster(servers, backend({ work: exponential({ mean: work }) }))
    const rate = (load * servers * seconds(1)) / work
    const until = Math.round(seconds(requests) / rate)
    return {
      title: 'The better of two random choices halves the latency of a single random choice',
      nodes: {
        users: traffic({ to: ['lb'], arrivals: poisson(rate) }),
        lb: balancer({ servers: Object.keys(backends), policy: policy as Policy }),
        ...backends,
      },
      network: { latency: constant(0) },
      until,
      measures: { warmUp: Math.round(until / 5) },
      holds: [
        mean('latency is as the formula says', 'latency', {
          near: twoChoicesMean({ rate, work, servers }),
          within: percent(15),
        }),
      ],
      violates: [
        mean('it is as with a random choice', 'latency', {
          near: mmc({ rate: rate / servers, work }).mean,
          within: percent(15),
        }),
      ],
    }
  },
)
