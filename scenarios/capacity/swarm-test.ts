import {
  chaos,
  cluster,
  crashes,
  each,
  evenly,
  eventually,
  lateMessages,
  later,
  ms,
  type NodeSpec,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type AutoscalerBug,
  autoscaler,
  onlyDrainedServersGo,
  sizeStaysWithin,
} from 'lightcone/capacity'
import {
  backend,
  balancer,
  goodputRecovers,
  loadBalancingCluster,
  traffic,
} from 'lightcone/load-balancing'
import {
  confirmationsAreTrue,
  decisionsFollowTheRule,
  phasesAreJustified,
  serversKeepTheirDisks,
} from './swarm-properties.ts'

const fleetSize = 7
const min = 2
const every = ms(500)
const stabilisation = seconds(2)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    initialServers: 2,
    balancers: 2,
    /** Requests per second; a server can handle five. */
    rate: 10,
    /** More slots make each request take longer, so that the utilisation stays the same. */
    slots: 1,
    startUpMs: 300,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, initialServers, balancers, rate, slots, startUpMs, slowDisks, nemesis }) => {
    const server = backend({ work: ms(200) * slots, slots })
    const initial = cluster(initialServers, server)
    const spare = cluster(fleetSize - initialServers, later(server), 'spare')
    const servers = Object.keys(initial)
    const front = cluster(balancers, balancer({ servers }), 'lb')
    const to = Object.keys(front)
    // The busy servers, divided by the target utilisation of 60 %.
    const needed = Math.max(min, Math.ceil((rate * 0.2) / 0.6))
    return {
      title: 'An autoscaler removes only drained servers, and finds the right size after faults',
      unboundedOutages: true,
      swarm: {
        initialServers: [2, 6],
        balancers: [1, 2],
        rate: [4, 10],
        slots: [1, 1, 2],
        startUpMs: [0, 300, 1_500],
        slowDisks: [true, false],
        nemesis: ['chaos', 'chaos', 'chaos', 'restarts'],
      },
      nodes: {
        ...initial,
        ...spare,
        ...front,
        scaler: autoscaler({
          ...(bug !== '' && { bug: bug as AutoscalerBug }),
          servers,
          spare: Object.keys(spare),
          balancers: to,
          min,
          every,
          stabilisation,
          startUp: ms(startUpMs),
        }),
        users: traffic({ to, arrivals: evenly(rate), deadline: seconds(1) }),
      } as Record<string, NodeSpec>,
      network: { latency: uniform(ms(1), ms(10)) },
      ...(slowDisks ? { storage: { persist: ms(15) } } : {}),
      faults: [
        nemesis === 'chaos'
          ? chaos({ every: ms(250), lastFor: [ms(50), ms(1_500)] })
          : crashes({
              nodes: ['scaler', ...to],
              atMost: 3,
              every: seconds(2),
              downFor: [ms(1), ms(500)],
            }),
        lateMessages({ every: ms(200), by: [ms(50), seconds(3)] }),
      ],
      healAt: seconds(8),
      until: seconds(16),
      holds: [
        onlyDrainedServersGo,
        phasesAreJustified(ms(startUpMs)),
        confirmationsAreTrue,
        serversKeepTheirDisks,
        decisionsFollowTheRule({ min, target: 0.6, tolerance: 0.1, stabilisation }),
        ...loadBalancingCluster().safety.filter(
          ({ name }) => name === 'balancers follow their options',
        ),
        sizeStaysWithin(min, fleetSize),
        goodputRecovers({ inARow: 10 }),
        eventually(
          'only the servers in use exist',
          { autoscaler, backend },
          ({ autoscaler: [scaler], backend: existing }) =>
            existing.length === scaler!.size ||
            `${existing.length} servers exist for ${scaler!.size}`,
        ),
        eventually(
          'the size fits the load, and no server is left starting or draining',
          autoscaler,
          each(
            ({ size, fleet }) =>
              (size >= needed &&
                size <= needed + 1 &&
                Object.values(fleet).every((phase) => phase === 'serving' || phase === 'spare')) ||
              `the load needs ${needed} servers, and the fleet is ${Object.values(fleet).join(', ')}`,
          ),
        ),
      ],
      reaches: [sometimes('a server is added'), sometimes('a server is removed')],
    }
  },
)
