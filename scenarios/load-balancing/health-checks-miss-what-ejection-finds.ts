import { cluster, mean, percent, poisson, scenario, seconds } from 'lightcone'
import { backend, balancer, ejectionsAreCapped, traffic } from 'lightcone/load-balancing'

const checking = { servers: ['n1', 'n2', 'n3', 'broken'], healthChecks: {} }

export default scenario({
  title:
    'A server passes its health checks and fails every request: only outlier ejection takes it out',
  nodes: {
    checked: traffic({ to: ['lb1'], arrivals: poisson(40) }),
    lb1: balancer(checking),
    watched: traffic({ to: ['lb2'], arrivals: poisson(40) }),
    lb2: balancer({ ...checking, outliers: {} }),
    ...cluster(3, backend()),
    broken: backend({ errors: percent(100) }),
  },
  until: seconds(2),
  measures: { warmUp: seconds(1) },
  holds: [
    ejectionsAreCapped,
    mean('with health checks alone a quarter fails', 'success', { at: 'checked', near: 75 }),
    mean('with ejection nothing does', 'success', { at: 'watched', above: 99 }),
  ],
})
