import {
  cluster,
  daily,
  later,
  mean,
  minutes,
  ms,
  percent,
  percentile,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  type AutoscalerOptions,
  autoscaler,
  onlyDrainedServersGo,
  sizeDoesNotSwing,
} from 'lightcone/capacity'
import { backend, balancer, traffic } from 'lightcone/load-balancing'

/** Two servers and twelve spares behind a balancer; each handles five requests per second. */
export function fleet(options: Partial<AutoscalerOptions> = {}) {
  const server = backend({ work: ms(200) })
  const servers = ['n1', 'n2']
  const spare = cluster(12, later(server), 'spare')
  return {
    lb: balancer({ servers, policy: 'least-load' }),
    scaler: autoscaler({
      servers,
      spare: Object.keys(spare),
      balancers: ['lb'],
      min: 2,
      every: seconds(3),
      startUp: seconds(2),
      stabilisation: seconds(24),
      ...options,
    }),
    ...cluster(2, server),
    ...spare,
  }
}

const day = minutes(2)

export default scenario({ stabilisation: 24, target: 60 }, ({ stabilisation, target }) => ({
  title: 'An autoscaler follows a daily load curve without oscillating',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: daily([2, 8, 16, 22, 12, 3, 1, 1], day) }),
    ...fleet({ stabilisation: seconds(stabilisation), target: percent(target) }),
  },
  until: day,
  holds: [
    sizeDoesNotSwing(1),
    onlyDrainedServersGo,
    percentile('users hardly notice', 'latency', 99, { below: seconds(1) }),
    mean('it takes fewer servers than the eight of the peak', 'servers', { below: 6.5 }),
  ],
  reaches: [sometimes('a server is added'), sometimes('a server is removed')],
}))
