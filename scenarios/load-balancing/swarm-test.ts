import {
  chaos,
  crashes,
  exponential,
  lateMessages,
  ms,
  type NodeSpec,
  percent,
  poisson,
  scenario,
  seconds,
  sometimes,
  traceProperty,
  uniform,
} from 'lightcone'
import {
  type Balancer,
  backend,
  balancer,
  goodputRecovers,
  type LoadBalancingBug,
  loadBalancingCluster,
  type Policy,
  policies,
  type ServingMessage,
  traffic,
} from 'lightcone/load-balancing'
import { defineStepProperty } from './step-property.ts'

const healAt = seconds(2)
const timeout = ms(150)
/** An upper bound on a round trip once faults have ended. */
const roundTrip = ms(20)
const isBalancer = (node: string) => node === 'lb' || node === 'edge'

interface SentRequest {
  readonly to: string
  readonly key: string
  readonly dueAt: number
  readonly isAfterFaults: boolean
  replies: number
}

/**
 * A node reports success only after the one that it calls has. After the faults, a balancer replies
 * to each request exactly once and by its deadline. Attempts and their calls keep the `timeout`.
 */
const repliesAreJustified = (hasDatabase: boolean) =>
  traceProperty<
    { requests: Map<string, SentRequest>; successes: Map<string, number> },
    never,
    ServingMessage
  >('replies are justified and timely', {
    memory: () => ({ requests: new Map(), successes: new Map() }),
    onSend({ requests, successes }, { from, to, at, message }) {
      if (message.type === 'request') {
        const { id, key, timeLeft } = message
        const dueAt = at + timeLeft + roundTrip
        const isAfterFaults = at > healAt + ms(500)
        requests.set(`${from} ${id}`, { to, key, dueAt, isAfterFaults, replies: 0 })
        return (
          (timeLeft > 0 && ((from !== 'lb' && to !== 'db') || timeLeft <= timeout)) ||
          `${from} allows ${timeLeft} µs`
        )
      }
      if (message.type !== 'response' && message.type !== 'reject') return null
      const request = requests.get(`${to} ${message.id}`)
      if (request?.to !== from) return `${from} replies to a request that ${to} did not send it`
      if (message.type === 'response') {
        const [own, callers] = [`${from} ${request.key}`, `${to} ${request.key}`]
        successes.set(callers, (successes.get(callers) ?? 0) + 1)
        successes.set(own, (successes.get(own) ?? 0) - 1)
        const isProxy = isBalancer(from) || (hasDatabase && from !== 'db')
        if (isProxy && successes.get(own)! < 0)
          return `${from} reports a success for ${request.key} that no server has reported`
      }
      if (!request.isAfterFaults || !isBalancer(from)) return true
      return (++request.replies === 1 && at <= request.dueAt) || `${from} replies late or twice`
    },
    atEnd({ requests }, { at }) {
      for (const [name, { to, dueAt, isAfterFaults, replies }] of requests)
        if (isAfterFaults && isBalancer(to) && dueAt < at && replies === 0)
          return `${to} never replies to the request ${name}`
      return true
    },
  })

/** No node reuses the id of a request or a health check, even after a restart. */
const idsAreUnique = traceProperty<Set<string>, never, ServingMessage>('ids are unique', {
  memory: () => new Set(),
  onSend(used, { from, to, message }) {
    if (message.type !== 'request' && message.type !== 'healthCheck') return null
    const id =
      message.type === 'request' ? `request ${message.id}` : `check ${message.round} of ${to}`
    const count = used.size
    return used.add(`${from} ${id}`).size > count || `${from} repeats ${id}`
  },
})

/** The edge has no `timeout`, so only a rejection that is not final lets it retry. */
const onlyOneLayerRetries = defineStepProperty<Balancer, ServingMessage>(
  'only one layer retries',
  balancer,
  () => {
    const retriable = new Set<string>()
    return {
      onSend({ to, message }) {
        if (to === 'edge' && message.type === 'reject' && !message.isFinal)
          retriable.add(`${message.id}`)
        return true
      },
      onChange: ({ id, state }) =>
        id !== 'edge' ||
        Object.keys(state.backingOff).every((attempt) => retriable.has(attempt)) ||
        'the edge retries a request that lb has retried',
    }
  },
)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    policy: 'least-load',
    servers: 3,
    retries: 'with a budget',
    protection: 'breaker',
    healthChecks: 2,
    outliers: true,
    layers: 'edge',
    nemesis: 'chaos',
  },
  ({ bug, policy, servers, retries, protection, healthChecks, outliers, layers, nemesis }) => {
    const options = {
      ...(bug !== '' && { bug: bug as LoadBalancingBug }),
      ...(retries !== 'none' && { retry: {} }),
      ...(retries === 'with a budget' && { budget: { tokens: 6 } }),
      ...(healthChecks > 0 && {
        healthChecks: { every: ms(100), fall: healthChecks, rise: healthChecks },
      }),
    }
    const hasWeights =
      policy === 'weighted' || (servers === 5 && policy !== 'round-robin' && policy !== 'random')
    const service = loadBalancingCluster({
      servers,
      balancer: {
        ...options,
        policy: policy as Policy,
        timeout,
        errorPenalty: ms(300),
        ...(hasWeights && { weights: { n1: 3, n2: 2 } }),
        ...(protection === 'breaker' && { breaker: { failures: 3, openFor: ms(100) } }),
        // After an outage a throttle admits about one request per half-life, at random. A short
        // one makes recovery before `until` all but certain.
        ...(protection === 'throttling' && { throttling: { halfLife: ms(50) } }),
        ...(outliers && {
          outliers: {
            failures: 2,
            every: ms(300),
            ejectFor: ms(100),
            atMost: percent(servers === 3 ? 10 : 50),
          },
        }),
      },
      backend: {
        work: exponential({ mean: ms(10) }),
        queue: 2,
        slots: servers === 2 ? 2 : 1,
        calls: layers === 'database' ? ['db'] : [],
      },
    })
    const to = layers === 'edge' ? ['edge'] : service.client.to
    const faultsByNemesis = {
      chaos: [
        chaos({ atMost: 3, every: ms(60), lastFor: [ms(10), ms(800)], include: ['clockJump'] }),
      ],
      outages: [
        crashes({
          nodes: service.servers.slice(1),
          atMost: servers,
          every: ms(200),
          downFor: [ms(200), seconds(1)],
        }),
      ],
      restarts: [
        crashes({ nodes: ['lb', 'users', 'n1'], every: ms(200), downFor: [ms(1), ms(30)] }),
      ],
    }
    return {
      title: 'Balancers keep their limits for random policies and protections, and then recover',
      unboundedOutages: true,
      swarm: {
        policy: policies,
        servers: [2, 3, 5],
        retries: ['none', 'unlimited', 'with a budget'],
        protection: ['none', 'breaker', 'breaker', 'throttling'],
        healthChecks: [0, 1, 2, 3],
        outliers: [true, false],
        layers: ['one', 'edge', 'database'],
        nemesis: [...Object.keys(faultsByNemesis), 'chaos', 'chaos'],
      },
      nodes: {
        ...service.nodes,
        users: traffic({ to, arrivals: poisson(50), deadline: ms(400), keys: 20, skew: 1 }),
        ...(layers === 'edge' && { edge: balancer({ ...options, servers: ['lb'] }) }),
        ...(layers === 'database' && { db: backend({ service: 'db', work: ms(2) }) }),
      } as Record<string, NodeSpec>,
      network: { latency: uniform(ms(1), ms(5)) },
      faults: [
        ...faultsByNemesis[nemesis as keyof typeof faultsByNemesis],
        lateMessages({ every: ms(60), by: [ms(20), seconds(1)] }),
      ],
      healAt,
      until: seconds(4),
      holds: [
        ...service.safety,
        ...service.liveness,
        repliesAreJustified(layers === 'database'),
        idsAreUnique,
        onlyOneLayerRetries,
        goodputRecovers({ inARow: 10 }),
      ],
      reaches: [sometimes('a server is found unhealthy'), sometimes('an outlier is ejected')],
    }
  },
)
