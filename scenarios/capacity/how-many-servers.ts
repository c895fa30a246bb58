import {
  cluster,
  constant,
  exponential,
  mean,
  ms,
  type NodeSpec,
  percent,
  percentile,
  poisson,
  scenario,
  seconds,
} from 'lightcone'
import { mmc, prediction, serversFor } from 'lightcone/capacity'
import { backend, balancer, type Policy, traffic } from 'lightcone/load-balancing'

const work = ms(50)
const goal = { percentile: 99, below: ms(280) }
const defaults = {
  servers: serversFor({ rate: 200, work, ...goal }),
  rate: 200,
  policy: 'one-queue',
  duration: 15,
}

export default scenario(defaults, ({ servers, rate, policy, duration }) => {
  const queue = mmc({ rate, work, servers })
  const server = { work: exponential({ mean: work }) }
  const backends = cluster(servers, backend(server))
  // The formula assumes one shared queue; behind a balancer, each server has its own.
  const service: Record<string, NodeSpec> =
    policy === 'one-queue'
      ? { service: backend({ ...server, slots: servers }) }
      : {
          service: balancer({ servers: Object.keys(backends), policy: policy as Policy }),
          ...backends,
        }
  const warmUp = seconds(duration / 10)
  return {
    title: 'A load of ten servers needs twelve for a p99 latency under 280 ms',
    nodes: {
      users: traffic({ to: ['service'], arrivals: poisson(rate), deadline: seconds(duration) }),
      ...service,
      erlang: prediction({ of: queue, at: warmUp }),
    },
    network: { latency: constant(0) },
    until: seconds(duration),
    measures: { warmUp },
    holds: [
      percentile('the goal is met', 'latency', goal.percentile, { below: goal.below }),
      ...(queue.utilisation < 1
        ? [mean('latency is as in M/M/c', 'latency', { near: queue.mean, within: percent(10) })]
        : []),
    ],
  }
})
