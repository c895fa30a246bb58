import { always, each, evenly, mean, ms, scenario, seconds } from 'lightcone'
import { backend, balancer, traffic } from 'lightcone/load-balancing'

export default scenario({
  title: 'Offered ten times its capacity, a server gets at most about twice what it can serve',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: evenly(250) }),
    lb: balancer({ servers: ['n1'], throttling: { factor: 2, halfLife: ms(500) } }),
    n1: backend({ work: ms(40), queue: 2 }),
  },
  until: seconds(3),
  holds: [
    always(
      'the balancer sends at most 2.5 requests per success, after the first 40',
      balancer,
      each(
        ({ sent, succeeded }) => sent <= 2.5 * succeeded + 40 || `${succeeded} of ${sent} succeed`,
      ),
    ),
    always(
      'the throttle forgets old requests',
      balancer,
      each(({ throttle }) => throttle.requests <= 250),
    ),
    mean('the server stays busy', 'goodput', { above: 17 }),
  ],
})
