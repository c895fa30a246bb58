import {
  alwaysWithMemory,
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
import { backend, balancer, goodputRecovers, traffic } from 'lightcone/load-balancing'

const fleetSize = 7
const min = 2
const every = ms(500)
const stabilisation = seconds(2)

/**
 * `size` counts the starting and serving servers. The fleet does not shrink within the
 * stabilisation window after it grew or the autoscaler restarted, measured in polling rounds.
 */
const shrinkingWaits = alwaysWithMemory(
  'the fleet shrinks only after the stabilisation window',
  autoscaler,
  () => ({ size: 0, boots: 0, roundsSince: 0, round: 0 }),
  (before, { size, fleet, boots, lastId: round }, { up }) => {
    const active = Object.values(fleet).filter(
      (phase) => phase === 'starting' || phase === 'serving',
    )
    if (active.length !== size) return `the size is ${size}, with ${active.length} active servers`
    if (!up) return true
    const hasShrunk = size < before.size
    const restartsWindow = size > before.size || boots !== before.boots
    const roundsSince = restartsWindow ? 0 : before.roundsSince + round - before.round
    Object.assign(before, { size, boots, round, roundsSince })
    return !hasShrunk || roundsSince >= 2 || `it shrinks after ${roundsSince} rounds`
  },
)

const serverListsAdvance = alwaysWithMemory(
  'a balancer never returns to an older server list',
  balancer,
  (): Record<string, number> => ({}),
  (versions, { version }, { id }) => {
    const before = versions[id] ?? 0
    versions[id] = version
    return version >= before || `${id} went from version ${before} to ${version}`
  },
)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    initialServers: 2,
    balancers: 2,
    /** Requests per second, of 200 ms each. */
    rate: 10,
    startUpMs: 300,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, initialServers, balancers, rate, startUpMs, slowDisks, nemesis }) => {
    const server = backend({ work: ms(200) })
    const initial = cluster(initialServers, server)
    const spare = cluster(fleetSize - initialServers, later(server), 'spare')
    const servers = Object.keys(initial)
    const front = cluster(balancers, balancer({ servers }), 'lb')
    const to = Object.keys(front)
    // The busy servers, divided by the target utilisation of 60 %.
    const needed = Math.max(min, Math.ceil((rate * 0.2) / 0.6))
    return {
      title: 'An autoscaler removes only drained servers, and finds the right size after faults',
      swarm: {
        initialServers: [2, 6],
        balancers: [1, 2],
        rate: [4, 10],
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
      ...(slowDisks ? { storage: { persist: ms(2) } } : {}),
      faults: [
        nemesis === 'chaos'
          ? chaos({ every: ms(250), lastFor: [ms(50), ms(1_500)] })
          : crashes({ nodes: ['scaler', ...to], every: seconds(2), downFor: [ms(1), ms(500)] }),
        lateMessages({ every: ms(200), by: [ms(50), seconds(3)] }),
      ],
      healAt: seconds(8),
      until: seconds(16),
      holds: [
        onlyDrainedServersGo,
        shrinkingWaits,
        serverListsAdvance,
        sizeStaysWithin(min, fleetSize),
        goodputRecovers({ inARow: 10 }),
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
