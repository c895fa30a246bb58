import {
  chaos,
  constant,
  exponential,
  type Micros,
  ms,
  type NodeSpec,
  percent,
  poisson,
  racks,
  scenario,
  sometimes,
} from 'lightcone'
import {
  type Balancer,
  balancer,
  loadBalancingCluster,
  type ServingMessage,
  traffic,
} from 'lightcone/load-balancing'
import { defineStepProperty } from './step-property.ts'

const latency = ms(1)
const timeout = ms(60)
const errorPenalty = ms(170)
const retry = { attempts: 4, backoff: ms(10), backoffMax: ms(25) }
const breaker = { failures: 6, openFor: ms(70) }
const healthChecks = { every: ms(110) }
const outliers = {
  failures: 3,
  every: ms(400),
  volume: 2,
  deviations: 1,
  ejectFor: ms(50),
  atMost: percent(40),
}
const [near, far] = [
  ['n1', 'n2', 'n3', 'n4'],
  ['n5', 'n6'],
]

/** The shortest and longest time for which each of a balancer's current conditions may last. */
function listDurations(state: Balancer): Map<string, readonly [Micros, Micros]> {
  const durations = new Map<string, readonly [Micros, Micros]>()
  const expectExactly = (name: string, time: Micros) => durations.set(name, [time, time])
  for (const id in state.attempts) durations.set(`attempt ${id}`, [0, timeout])
  for (const [id, { attempts }] of Object.entries(state.backingOff))
    durations.set(`backoff ${id}`, [0, Math.min(retry.backoff << (attempts - 1), retry.backoffMax)])
  if (state.breaker.phase === 'open') expectExactly('the open breaker', breaker.openFor)
  expectExactly(`health round ${state.healthRound}`, healthChecks.every)
  for (const [server, { isEjected, ejections }] of Object.entries(state.upstreams))
    if (isEjected) expectExactly(`the ejection of ${server}`, outliers.ejectFor * ejections)
  return durations
}

const timersAreKept = defineStepProperty<Balancer, ServingMessage>(
  'timers keep their durations',
  balancer,
  () => {
    const running = new Map<string, { since: Micros; min: Micros; max: Micros }>()
    return {
      onSend: () => true,
      onChange({ state }, now) {
        const durations = listDurations(state)
        for (const [name, { since, min, max }] of running) {
          const hasEnded = !durations.has(name)
          if (now - since > max || (hasEnded && now - since < min))
            return `${name} lasts ${now - since} µs, not ${min} to ${max}`
          if (hasEnded) running.delete(name)
        }
        for (const [name, [min, max]] of durations)
          if (!running.has(name)) running.set(name, { since: now, min, max })
        return true
      },
    }
  },
)

/** Errors count as load for `errorPenalty`, and each sweep without failures forgives an ejection. */
const failuresAreForgotten = defineStepProperty<Balancer, ServingMessage>(
  'failures are forgotten on time',
  balancer,
  () => {
    const servers = [...near, ...far].map((id) => ({
      id,
      failedAt: [] as Micros[],
      wasEjected: false,
      ejections: 0,
    }))
    return {
      onSend: () => true,
      onChange({ state }, now) {
        for (const server of servers) {
          const { failed, recentErrors, isEjected, ejections } = state.upstreams[server.id]!
          if (failed > server.failedAt.length) server.failedAt.push(now)
          const countSince = (time: Micros) => server.failedAt.filter((at) => at >= time).length
          const since = now - errorPenalty
          if (recentErrors < countSince(since + 1) || recentErrors > countSince(since))
            return `${server.id} has ${recentErrors} recent errors, not ${countSince(since)}`
          const expected = Math.min(server.ejections + Number(isEjected && !server.wasEjected), 10)
          const mayForgive =
            now % outliers.every === 0 && !isEjected && countSince(now - outliers.every + 1) === 0
          if (ejections !== expected && !(mayForgive && ejections === Math.max(0, expected - 1)))
            return `${server.id} has ${ejections} recent ejections, not ${expected}`
          Object.assign(server, { ejections, wasEjected: isEjected })
        }
        return true
      },
    }
  },
)

/** A sweep for outliers has recorded the outcomes up to each multiple of `outliers.every`. */
const sweepsAreRegular = defineStepProperty<Balancer, ServingMessage>(
  'sweeps are regular',
  balancer,
  () => {
    let [period, endedBefore, ended] = [0, 0, 0]
    return {
      onSend: () => true,
      onChange({ state }, now) {
        if (Math.floor(now / outliers.every) > period) [period, endedBefore] = [period + 1, ended]
        ended = state.sent - state.inFlight
        let swept = 0
        for (const upstream of Object.values(state.upstreams))
          swept += upstream.swept.succeeded + upstream.swept.failed
        return now % outliers.every === 0 || swept >= endedBefore || `sweep ${period} is missing`
      },
    }
  },
)

/** The far site is used exactly while fewer than 70 % of the near one's servers are usable. */
const nearSiteIsPreferred = defineStepProperty<Balancer, ServingMessage>(
  'the near site is preferred',
  balancer,
  () => ({
    onSend: () => true,
    onChange({ state: { rotation, upstreams } }) {
      const filterUsable = (ids: string[]) =>
        ids.filter((id) => upstreams[id]!.isHealthy && !upstreams[id]!.isEjected)
      let expected = filterUsable(near)
      if (expected.length < 3) expected = filterUsable([...near, ...far])
      if (expected.length < 2) expected = [...near, ...far]
      return (
        rotation === null ||
        rotation.servers.join() === expected.join() ||
        `lb chooses among ${rotation.servers}, not ${expected}`
      )
    },
  }),
)

/**
 * The balancer allows an attempt the lesser of `timeout` and the time left. It gives a request up
 * only when its attempts or its time have run out, or a protection refuses it.
 */
const deadlinesPropagate = defineStepProperty<Balancer, ServingMessage>(
  'deadlines propagate',
  balancer,
  () => {
    const requests = new Map<number, { dueAt: Micros; attempts: number }>()
    let newAttempt: { id: number; timeLeft: Micros } | null = null
    return {
      onSend({ from, at, message }) {
        if (message.type === 'request' && from === 'users')
          requests.set(message.id, { dueAt: at + latency + message.timeLeft, attempts: 0 })
        if (from !== 'lb') return true
        if (message.type === 'request') newAttempt = message
        if (message.type !== 'reject') return true
        const { dueAt, attempts } = requests.get(message.id)!
        if (attempts > 0 && !message.isFinal) return 'lb lets its caller retry what it has retried'
        return (
          message.reason === 'breaker open' ||
          attempts === retry.attempts ||
          dueAt - at <= retry.backoffMax ||
          `lb gives up after ${attempts} attempts, with ${dueAt - at} µs left`
        )
      },
      onChange({ state }, now) {
        if (newAttempt === null) return true
        const { id, timeLeft } = newAttempt
        newAttempt = null
        const request = requests.get(state.attempts[id]!.id)!
        request.attempts++
        const allowed = Math.min(timeout, request.dueAt - now)
        return timeLeft === allowed || `lb allows ${timeLeft} µs, not ${allowed}`
      },
    }
  },
)

export default scenario({ hasSites: true }, ({ hasSites }) => {
  const service = loadBalancingCluster({
    servers: near.length + far.length,
    balancer: {
      policy: 'least-load',
      timeout,
      errorPenalty,
      retry,
      breaker,
      healthChecks,
      outliers,
      ...(hasSites && { sites: ['near', 'far'] }),
    },
    backend: { work: exponential({ mean: ms(10) }), queue: 1, errors: percent(30) },
  })
  return {
    title: 'While servers fail, a balancer keeps its timeouts, backoffs, ejections and sites',
    swarm: { hasSites: [true, false] },
    nodes: {
      ...service.nodes,
      users: traffic({ to: ['lb'], arrivals: poisson(60), deadline: ms(150) }),
    } as Record<string, NodeSpec>,
    machines: { ...racks({ r1: ['users', 'lb', ...near] }, 'near'), ...racks({ r2: far }, 'far') },
    network: { latency: constant(latency) },
    faults: [
      chaos({
        nodes: [...near, ...far],
        exclude: ['partition', 'clog', 'degrade'],
        atMost: 4,
        every: ms(80),
        lastFor: [ms(50), ms(600)],
      }),
    ],
    until: ms(1_500),
    holds: [
      ...service.safety.filter(({ name }) => name.endsWith('follow their options')),
      timersAreKept,
      failuresAreForgotten,
      sweepsAreRegular,
      deadlinesPropagate,
      ...(hasSites ? [nearSiteIsPreferred] : []),
    ],
    reaches: [sometimes('an outlier is ejected'), sometimes('a breaker closes')],
  }
})
