import { at, crash, ms, poisson, scenario, seconds, sometimes } from 'lightcone'
import {
  backend,
  balancer,
  breakerLetsOneTry,
  goodputRecovers,
  traffic,
} from 'lightcone/load-balancing'

export default scenario({
  title:
    'A circuit breaker fails fast while its server is down, and probes with one request until it is back',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: poisson(30) }),
    lb: balancer({ servers: ['db'], timeout: ms(200), breaker: { openFor: ms(500) } }),
    db: backend(),
  },
  faults: [at(ms(500), crash('db'))],
  healAt: seconds(2),
  until: seconds(5),
  holds: [breakerLetsOneTry, goodputRecovers()],
  reaches: [
    sometimes('a breaker opens'),
    sometimes('a breaker opens again'),
    sometimes('a breaker closes'),
  ],
})
