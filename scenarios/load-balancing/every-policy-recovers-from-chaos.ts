import {
  chaos,
  cluster,
  ms,
  type NodeSpec,
  percent,
  poisson,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  backend,
  balancer,
  breakerLetsOneTry,
  ejectionsAreCapped,
  goodputRecovers,
  loadsAreBounded,
  onlyFullServersArePassedOver,
  onlyUsableServersAreChosen,
  type Policy,
  policies,
  retriesStayWithinBudget,
  sharesFollowWeights,
  traffic,
} from 'lightcone/load-balancing'

const guarded = {
  retry: {},
  budget: {},
  breaker: { openFor: ms(300) },
  healthChecks: { every: ms(500), fall: 1, rise: 1 },
  outliers: { failures: 2, ejectFor: ms(200), atMost: percent(50) },
}
const servers = ['n1', 'n2', 'n3', 'n4']
const balancers = policies.map((policy) => [
  policy,
  balancer({
    ...guarded,
    servers,
    policy,
    timeout: ms(300),
    ...(policy === 'weighted' && { weights: { n1: 3, n2: 2 } }),
  }),
])

export default scenario({
  title: 'Balancers of every policy keep their limits under chaos, and serve again after it',
  nodes: {
    users: traffic({ to: policies, arrivals: poisson(50), deadline: seconds(1), skew: 2 }),
    ...(Object.fromEntries(balancers) as Record<Policy, NodeSpec>),
    ...cluster(4, backend({ queue: 8, calls: ['sidecar'] })),
    sidecar: balancer({ ...guarded, servers: ['db1', 'db2'], timeout: ms(100) }),
    ...cluster(2, backend({ service: 'db', work: ms(2) }), 'db'),
  },
  faults: [chaos({ include: ['clockJump', 'clockDrift'] })],
  healAt: seconds(3),
  until: seconds(6),
  holds: [
    loadsAreBounded,
    onlyFullServersArePassedOver,
    onlyUsableServersAreChosen,
    sharesFollowWeights,
    ejectionsAreCapped,
    retriesStayWithinBudget,
    breakerLetsOneTry,
    goodputRecovers(),
  ],
  reaches: [sometimes('a server is found unhealthy'), sometimes('an outlier is ejected')],
})
