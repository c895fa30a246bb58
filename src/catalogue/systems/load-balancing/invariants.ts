// The properties of `loadBalancingCluster` that compare a node with its options. They read a whole
// node per event, so their cost grows with the number of servers and requests in flight.

import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import {
  type ConfiguredNodeView,
  createKindProperty,
  createMemoryProperty,
  filterByKind,
} from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
import { type Backend, type BackendOptions, backend } from './backend.ts'
import { balancer } from './balancer.ts'
import type { BalancerSettings } from './options.ts'
import type { Balancer, ServingMessage } from './state.ts'

type BalancerView = ConfiguredNodeView<Balancer, BalancerSettings>
type BackendView = ConfiguredNodeView<Backend, Required<BackendOptions>>

function checkCounters({ id, state, options }: BalancerView): string | true {
  const attempts = Object.values(state.attempts)
  if (state.inFlight !== attempts.length)
    return `${id} counts ${state.inFlight} of its ${attempts.length} attempts in flight`
  let ejected = 0
  for (const [server, { inFlight, isEjected }] of Object.entries(state.upstreams)) {
    const actual = attempts.filter((attempt) => attempt.server === server).length
    if (inFlight !== actual)
      return `${id} counts ${inFlight} of its ${actual} attempts at ${server}`
    if (isEjected) ejected++
  }
  if (ejected !== state.ejected)
    return `${id} counts ${state.ejected} of ${ejected} ejected servers`
  const limit = options.retry?.attempts ?? 1
  return (
    attempts.every((request) => request.attempts <= limit) ||
    `${id} makes more than ${limit} attempts for one request`
  )
}

function checkQueue({
  id,
  state: { running, waiting, jobs },
  options: { slots, queue },
}: BackendView): string | true {
  const isWithinLimits = running <= slots && waiting <= queue
  const isWorkConserving = waiting === 0 || running === slots
  const count = Object.keys(jobs).length
  return (
    (isWithinLimits && isWorkConserving && count === running + waiting) ||
    `${id} has ${count} requests: ${running} running in ${slots} slots, and ${waiting} queued`
  )
}

/** Counters match the requests that they count, and attempts, slots and queues keep their limits. */
export const requestsAreAccountedFor = createMemoryProperty(
  'requests are accounted for',
  [balancer.kind, backend.kind],
  {
    memory: () => ({}),
    observer: () => (_memory, state, node) =>
      'upstreams' in (state as object)
        ? checkCounters(node as BalancerView)
        : checkQueue(node as BackendView),
  },
)

/**
 * A backend starts no expired request if it `dropsExpired`, and refuses a request at once only if
 * its queue is full or it has `errors`.
 */
export const backendsFollowTheirOptions = createKindProperty(
  'backends follow their options',
  backend,
  {
    memory: (): Record<NodeId, { dequeued: number; refused: number }> => ({}),
    observer: () => (memory, _state, node) => {
      const { id, state, options } = node as BackendView
      const { jobs, lastJob, waiting, running, received, usage } = state
      const before = memory[id] ?? { dequeued: 0, refused: 0 }
      const after = { dequeued: lastJob - waiting, refused: received - lastJob }
      memory[id] = after
      // `usage.until` is the backend's clock when it last took requests from its queue.
      for (let job = before.dequeued + 1; options.dropsExpired && job <= after.dequeued; job++)
        if (job in jobs && jobs[job]!.deadline <= usage.until)
          return `${id} starts a request after its deadline`
      const mayRefuse =
        options.errors > 0 || (running === options.slots && waiting === options.queue)
      return after.refused <= before.refused || mayRefuse || `${id} sheds a request that has room`
    },
  },
)

/**
 * A balancer considers a server unhealthy once it has left `fall` checks in a row unanswered, and
 * healthy again only after it has answered `rise` in a row.
 */
export const healthFollowsChecks = createSendProperty<ServingMessage>(
  'health follows the checks',
  [balancer],
  () => {
    interface Target {
      readonly checks: { readonly round: number; isAnswered: boolean }[]
      wasHealthy: boolean
    }
    const targetsByBalancer = new Map<NodeId, Map<NodeId, Target>>()
    return {
      onMessage({ from, to, message }) {
        if (message.type === 'healthCheck') {
          const targets = getOrCreate(targetsByBalancer, from, () => new Map())
          const { checks } = getOrCreate(targets, to, () => ({ checks: [], wasHealthy: true }))
          checks.push({ round: message.round, isAnswered: false })
        } else if (message.type === 'healthy') {
          const checks = targetsByBalancer.get(to)?.get(from)?.checks
          const check = checks?.findLast(({ round }) => round === message.round)
          if (check !== undefined) check.isAnswered = true
        }
        return null
      },
      onChange({ id, up, state, options }: BalancerView) {
        if (!up) targetsByBalancer.delete(id)
        let result: true | null = null
        for (const [server, target] of targetsByBalancer.get(id) ?? []) {
          const { fall, rise } = options.healthChecks!
          const { checks, wasHealthy } = target
          const { isHealthy, owesCheck } = state.upstreams[server]!
          if (!owesCheck && !checks.at(-1)!.isAnswered)
            return `${id} takes its latest check of ${server} for answered`
          target.wasHealthy = isHealthy
          if (!target.wasHealthy) continue
          result = true
          // The latest check is still pending, so it is not one of the `fall` that have failed.
          if (checks.length > fall && !checks.slice(-fall - 1).some(({ isAnswered }) => isAnswered))
            return `${id} considers ${server} healthy after ${fall} unanswered checks`
          if (!wasHealthy && !checks.slice(-rise).every(({ isAnswered }) => isAnswered))
            return `${id} restores ${server} before it has answered ${rise} checks in a row`
        }
        return result
      },
    }
  },
)

/**
 * At the end of the run, balancers and backends have ended the requests that they had sent when
 * faults ended (`healAt`), and each balancer considers every running server healthy.
 */
export const balancersRecover = createRecoveryProperty(
  'balancers recover',
  (nodes) => {
    const balancers = filterByKind(nodes, balancer).filter(isHealthy)
    const lastIds = balancers.map(({ state }) => state.lastId)
    const backends = filterByKind(nodes, backend)
    const lastCallIds = backends.map(({ state }) => state.lastId)
    return () => {
      for (const [index, { id, state }] of backends.entries())
        if (Object.keys(state.calling).some((call) => Number(call) <= lastCallIds[index]!))
          return `${id} still awaits a call from before healAt`
      const running = new Set(
        nodes.filter((node) => node.up && isHealthy(node)).map(({ id }) => id),
      )
      for (const [index, { id, state }] of balancers.entries()) {
        const pending = Object.keys({ ...state.attempts, ...state.backingOff })
        if (pending.some((attempt) => Number(attempt) <= lastIds[index]!))
          return `${id} still has a request from before healAt`
        const unhealthy = state.servers.find(
          (server) => running.has(server) && state.upstreams[server]?.isHealthy === false,
        )
        if (unhealthy !== undefined) return `${id} still considers ${unhealthy} unhealthy`
      }
      return true
    }
  },
  [balancer, backend],
)
