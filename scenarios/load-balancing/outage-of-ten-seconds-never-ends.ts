import { at, evenly, mean, ms, pause, scenario, seconds } from 'lightcone'
import { backend, balancer, retriesStayWithinBudget, traffic } from 'lightcone/load-balancing'

// Two identical services, except that one has a retry budget. Each database can serve 10 queries
// per second and receives 5. With two retries that becomes 15, all answered too late, so the
// backlog from the outage keeps growing.
const retrying = { timeout: seconds(1), retry: { attempts: 3 } }
const database = backend({ work: ms(100), dropsExpired: false })

export default scenario({ rate: 5 }, ({ rate }) => ({
  title: 'An outage of ten seconds never ends, unless retries have a budget',
  nodes: {
    unlimited: traffic({ to: ['lb1'], arrivals: evenly(rate) }),
    lb1: balancer({ servers: ['db1'], ...retrying }),
    db1: database,
    budgeted: traffic({ to: ['lb2'], arrivals: evenly(rate) }),
    lb2: balancer({ servers: ['db2'], ...retrying, budget: {} }),
    db2: database,
  },
  faults: [at(seconds(5), pause('db1')), at(seconds(5), pause('db2'))],
  healAt: seconds(15),
  until: seconds(50),
  measures: { warmUp: seconds(35) },
  holds: [
    retriesStayWithinBudget,
    mean('with a budget, users are served again', 'success', { at: 'budgeted', above: 99 }),
  ],
  violates: [mean('without one, any user is', 'success', { at: 'unlimited', above: 1 })],
}))
