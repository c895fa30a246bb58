import { cluster, ms, poisson, scenario, seconds } from 'lightcone'
import { backend, balancer, noServerIsSwamped, traffic } from 'lightcone/load-balancing'

export default scenario({
  title: 'Balancers that share stale load reports all pick the same server',
  nodes: {
    users: traffic({ to: ['lb1', 'lb2'], arrivals: poisson(140) }),
    ...cluster(
      2,
      balancer({
        servers: ['n1', 'n2', 'n3', 'n4'],
        policy: 'least-load',
        healthChecks: { every: ms(500) },
        bug: 'trusts-stale-loads',
      }),
      'lb',
    ),
    ...cluster(4, backend({ work: ms(20) })),
  },
  until: seconds(2),
  violates: [noServerIsSwamped(12)],
})
