import {
  at,
  cluster,
  crash,
  mean,
  ms,
  poisson,
  racks,
  scenario,
  seconds,
  sometimes,
  worldWide,
} from 'lightcone'
import { backend, balancer, onlyUsableServersAreChosen, traffic } from 'lightcone/load-balancing'

const healthChecks = { every: ms(250) }

export default scenario({
  title: 'The servers of the nearest region die, and an edge site sends its users across the ocean',
  nodes: {
    users: traffic({ to: ['edge'], arrivals: poisson(20) }),
    edge: balancer({
      servers: ['america', 'europe'],
      sites: ['virginia', 'ireland'],
      healthChecks,
      timeout: ms(400),
      retry: { attempts: 6 },
    }),
    america: balancer({ servers: ['us1', 'us2'], healthChecks }),
    europe: balancer({ servers: ['eu1', 'eu2'], healthChecks }),
    ...cluster(2, backend(), 'us'),
    ...cluster(2, backend(), 'eu'),
  },
  machines: {
    ...racks({ pop: ['users', 'edge'] }, 'oregon'),
    ...racks({ front: ['america'], back: ['us1', 'us2'] }, 'virginia'),
    ...racks({ dublin: ['europe', 'eu1', 'eu2'] }, 'ireland'),
  },
  network: { topology: worldWide() },
  faults: [at(seconds(1), crash({ rack: 'back' }))],
  healAt: seconds(4),
  until: seconds(7),
  holds: [
    onlyUsableServersAreChosen,
    mean('users lose nothing but time', 'success', { above: 99 }),
  ],
  reaches: [sometimes('traffic spills to another site'), sometimes('a server is healthy again')],
})
