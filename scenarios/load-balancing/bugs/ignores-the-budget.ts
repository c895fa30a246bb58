import { at, evenly, ms, pause, scenario, seconds } from 'lightcone'
import { backend, balancer, goodputRecovers, traffic } from 'lightcone/load-balancing'

export default scenario({
  title: 'Retries beyond the budget keep a database busy with abandoned requests',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: evenly(10) }),
    lb: balancer({
      servers: ['db'],
      timeout: ms(300),
      retry: {},
      budget: {},
      bug: 'ignores-the-budget',
    }),
    db: backend({ work: ms(50), dropsExpired: false }),
  },
  faults: [at(ms(500), pause('db'))],
  healAt: seconds(2),
  until: seconds(9),
  violates: [goodputRecovers()],
})
