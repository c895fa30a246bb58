import { ms, poisson, scenario, seconds } from 'lightcone'
import { onlyDrainedServersGo } from 'lightcone/capacity'
import { traffic } from 'lightcone/load-balancing'
import { fleet } from '../scaler-follows-the-day.ts'

export default scenario({
  title: 'An autoscaler removes a server in the middle of a request',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: poisson(10) }),
    ...fleet({
      every: seconds(1),
      startUp: ms(500),
      stabilisation: 0,
      bug: 'removes-without-draining',
    }),
  },
  until: seconds(15),
  violates: [onlyDrainedServersGo],
})
