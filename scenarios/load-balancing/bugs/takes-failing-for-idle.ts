import { cluster, lan, ms, percent, poisson, scenario } from 'lightcone'
import { backend, balancer, errorsDoNotAttract, traffic } from 'lightcone/load-balancing'

export default scenario({
  title: 'A server that fails fast always looks least loaded, and so attracts requests',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: poisson(300) }),
    lb: balancer({
      servers: ['n1', 'n2', 'n3', 'n4', 'broken'],
      policy: 'least-load',
      bug: 'takes-failing-for-idle',
    }),
    ...cluster(4, backend({ work: ms(100), slots: 10 })),
    broken: backend({ errors: percent(100) }),
  },
  network: { topology: lan() },
  until: ms(500),
  violates: [errorsDoNotAttract],
})
