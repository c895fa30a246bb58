import { cluster, ms, percent, poisson, scenario } from 'lightcone'
import { backend, balancer, onlyFullServersArePassedOver, traffic } from 'lightcone/load-balancing'

export default scenario({
  title: 'Failed requests stay counted, until an idle server looks full',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: poisson(100) }),
    lb: balancer({
      servers: ['n1', 'n2', 'n3'],
      policy: 'bounded-hash',
      bug: 'leaks-failed-requests',
    }),
    ...cluster(3, backend({ errors: percent(20) })),
  },
  until: ms(500),
  violates: [onlyFullServersArePassedOver],
})
