// Two-state invariants of a balancer. A balancer ends at most one attempt and makes at most one
// choice per event, so comparing its state before and after an event shows what happened. Each
// check then derives from the options what a protection must have done. None reads a clock.

import { without } from '../../../protocols/problems/node-lists.ts'
import { sum, sumBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type {
  ConfiguredNodeView,
  NodeView,
  Property,
} from '../../../simulator/properties/property.ts'
import { balancer } from './balancer.ts'
import { minComparedServers } from './health.ts'
import type { BalancerSettings } from './options.ts'
import type { Balancer } from './state.ts'

/** The attempt that an event has ended. */
interface Outcome {
  readonly id: number
  readonly server: NodeId
  /** The number of attempts made for its request. */
  readonly attempts: number
  readonly isSuccess: boolean
}

interface Step {
  readonly before: Balancer
  readonly after: Balancer
  readonly options: BalancerSettings
  readonly outcome: Outcome | null
  /** The breaker's consecutive failures, and the last id assigned when it last opened. */
  readonly breaker: { failures: number; staleUpTo: number }
}

const million = 1_000_000
/** Allows for rounding when a success rate is compared with the outlier threshold. */
const rateTolerance = 1e-9

function checkRetry({ before, after, options: { retry, budget }, outcome }: Step): string | null {
  let { tokens } = before
  if (budget !== null && outcome !== null) {
    tokens += outcome.isSuccess ? budget.ratio : -million
    tokens = Math.max(0, Math.min(tokens, budget.tokens * million))
  }
  if (after.tokens !== tokens)
    return `has ${after.tokens / million} tokens, not ${tokens / million}`
  if (outcome === null || !(outcome.id in after.backingOff)) return null
  if (outcome.isSuccess || outcome.attempts >= (retry?.attempts ?? 1))
    return `retries a request after its last attempt`
  return budget === null || 2 * tokens > budget.tokens * million
    ? null
    : `retries with ${tokens / million} of ${budget.tokens} tokens`
}

function checkBreaker({ before, after, options, outcome, breaker }: Step): string | null {
  const from = before.breaker.phase
  const to = after.breaker.phase
  let expected = from === 'open' && to === 'half-open' && outcome === null ? to : from
  if (options.breaker !== null && outcome !== null && outcome.id > breaker.staleUpTo) {
    breaker.failures = outcome.isSuccess ? 0 : breaker.failures + 1
    if (outcome.isSuccess) expected = 'closed'
    else if (from === 'half-open' || breaker.failures >= options.breaker.failures) {
      expected = 'open'
      breaker.staleUpTo = after.lastId
    }
  }
  return to === expected ? null : `takes its breaker from ${from} to ${to}, not to ${expected}`
}

function checkThrottle({ before, after, options, outcome }: Step): string | null {
  if (options.throttling === null || outcome === null) return null
  const added = after.throttle.accepts > before.throttle.accepts
  return added === outcome.isSuccess ? null : `miscounts accepted requests for its throttle`
}

function checkHealth({ before, after, options: { healthChecks } }: Step): string | null {
  if (healthChecks === null) return null
  const isNewRound = after.healthRound !== before.healthRound
  for (const server of before.servers) {
    const old = before.upstreams[server]!
    const current = after.upstreams[server]!
    let { isHealthy, contraryChecks } = old
    if (old.owesCheck && (isNewRound || !current.owesCheck)) {
      const hasPassed = !isNewRound
      if (hasPassed === isHealthy) contraryChecks = 0
      else if (++contraryChecks === healthChecks[hasPassed ? 'rise' : 'fall'])
        [isHealthy, contraryChecks] = [hasPassed, 0]
    }
    if (current.isHealthy !== isHealthy || current.contraryChecks !== contraryChecks)
      return `miscounts the consecutive health checks of ${server}`
  }
  return null
}

/** For each server that a sweep compares: by how much its success rate is below the threshold. */
function computeShortfalls({ before, after, options }: Step): Map<NodeId, number> {
  const { volume, deviations } = options.outliers!
  const rates = new Map<NodeId, number>()
  for (const server of before.servers) {
    const { swept, isEjected } = before.upstreams[server]!
    const latest = after.upstreams[server]!.swept
    const successes = latest.succeeded - swept.succeeded
    const total = successes + latest.failed - swept.failed
    if (!isEjected && total >= volume) rates.set(server, successes / total)
  }
  if (rates.size < minComparedServers) return new Map()
  const average = (values: number[]) => sum(values) / values.length
  const mean = average([...rates.values()])
  const variance = average([...rates.values()].map((rate) => (rate - mean) * (rate - mean)))
  const threshold = mean - deviations * Math.sqrt(variance)
  return new Map([...rates].map(([server, rate]) => [server, threshold - rate]))
}

function checkOutliers(step: Step): string | null {
  const { before, after, options, outcome } = step
  if (options.outliers === null) return null
  const cap = Math.max(1, Math.floor((options.outliers.atMost * after.servers.length) / million))
  const shortfalls = computeShortfalls(step)
  for (const [server, old] of Object.entries(before.upstreams)) {
    const current = after.upstreams[server]!
    const hasOutcome = outcome?.server === server
    let failures = old.isEjected && !current.isEjected ? 0 : old.failuresInARow
    if (hasOutcome) failures = outcome.isSuccess ? 0 : failures + 1
    if (current.failuresInARow !== failures)
      return `counts ${current.failuresInARow} of ${failures} consecutive failures at ${server}`
    if (old.isEjected) continue
    const keepsFailing =
      hasOutcome && failures >= options.outliers.failures && after.servers.includes(server)
    const shortfall = keepsFailing ? 1 : (shortfalls.get(server) ?? -1)
    if (current.isEjected && shortfall < -rateTolerance) return `ejects ${server} without cause`
    if (!current.isEjected && shortfall > rateTolerance && after.ejected < cap)
      return `does not eject the outlier ${server}`
  }
  return null
}

function checkPenalty({ before, after, options: { policy }, outcome }: Step): string | null {
  if (outcome === null || (policy !== 'least-load' && policy !== 'two-choices')) return null
  const { server, isSuccess } = outcome
  const added = after.upstreams[server]!.recentErrors - before.upstreams[server]!.recentErrors
  return added === Number(!isSuccess) ? null : `miscounts the recent errors of ${server}`
}

function checkStep(step: Step): string | null {
  const { before, after, options } = step
  return (
    checkRetry(step) ??
    checkBreaker(step) ??
    checkThrottle(step) ??
    checkHealth(step) ??
    checkOutliers(step) ??
    checkPenalty(step) ??
    checkRotation(after, options) ??
    checkChoice(before, after, options)
  )
}

function findOutcome(before: Balancer, after: Balancer): Outcome | null {
  for (const id in before.attempts) {
    if (id in after.attempts) continue
    const { server, attempts } = before.attempts[id]!
    const isSuccess = after.succeeded > before.succeeded
    return { id: Number(id), server: server!, attempts, isSuccess }
  }
  return null
}

/** Copies the parts of the state that the checks read and that a balancer changes in place. */
function takeSnapshot(state: Balancer): Balancer {
  const upstreams: Balancer['upstreams'] = {}
  for (const server in state.upstreams) upstreams[server] = { ...state.upstreams[server]! }
  const backingOff: Balancer['backingOff'] = {}
  for (const id in state.backingOff) backingOff[id] = { ...state.backingOff[id]! }
  const { attempts, breaker, throttle } = state
  return {
    ...state,
    upstreams,
    backingOff,
    attempts: { ...attempts },
    breaker: { ...breaker },
    throttle: { ...throttle },
  }
}

/**
 * A balancer's retry budget, circuit breaker, throttle, health checks, outlier detection and choice
 * of server do what its options say.
 */
export const balancersFollowTheirOptions: Property = {
  name: 'balancers follow their options',
  type: 'always',
  kinds: [balancer.kind],
  monitor(nodes) {
    const previous = new Map<NodeId, Pick<Step, 'before' | 'breaker'>>()
    let checkCount = 0
    let violation: string | null = null

    function observe(node: NodeView): string | null {
      const {
        id,
        up,
        state: after,
        options,
      } = node as ConfiguredNodeView<Balancer, BalancerSettings>
      const last = previous.get(id)
      const isSameIncarnation = up && last?.before.boots === after.boots
      const breaker = isSameIncarnation ? last.breaker : { failures: 0, staleUpTo: 0 }
      if (up) previous.set(id, { before: takeSnapshot(after), breaker })
      else previous.delete(id)
      if (!isSameIncarnation) return violation
      checkCount++
      const { before } = last
      const found = checkStep({
        before,
        after,
        options,
        breaker,
        outcome: findOutcome(before, after),
      })
      if (found !== null) violation ??= `${id} ${found}`
      return violation
    }

    return {
      changed: observe,
      // A step whose writes are not yet durable must not be merged with the next one. Its violation
      // is reported with the next change.
      missed(node) {
        if (nodes[node.index]?.kind === balancer.kind) observe(node)
      },
      exercised: () => checkCount,
    }
  },
}

// Checks of a balancer's choice of server. They return a violation message, or `null`.

/** The cached rotation has the usable servers, or all of them if too few are usable. */
function checkRotation(
  { rotation, servers, upstreams }: Balancer,
  { sites, panicBelow }: BalancerSettings,
): string | null {
  // With sites, the rotation also depends on locations, which are not in the state.
  if (rotation === null || sites.length > 0) return null
  const usable = servers.filter((id) => upstreams[id]!.isHealthy && !upstreams[id]!.isEjected)
  const isPanic = usable.length * 1_000_000 < panicBelow * servers.length
  const expected = isPanic ? servers : usable
  const isCurrent = rotation.isPanic === isPanic && equal(rotation.servers, expected)
  return isCurrent ? null : `chooses among [${rotation.servers}], not among [${expected}]`
}

/** A new choice follows the policy, and a retry avoids the server that failed if it can. */
function checkChoice(
  before: Balancer,
  { lastChoice, rotation, attempts, backingOff, servers, sent }: Balancer,
  { policy, ringOf }: BalancerSettings,
): string | null {
  if (lastChoice === null || lastChoice.id === before.lastChoice?.id)
    return sent === before.sent ? null : 'sends an attempt without recording its choice'
  const { id, server, passed } = lastChoice
  const retried = Object.keys(before.backingOff).find((attempt) => !(attempt in backingOff))
  const failedAt = retried === undefined ? null : before.backingOff[retried]!.server
  const others = without(rotation!.servers, failedAt)
  const candidates = others.length > 0 ? others : rotation!.servers
  if (!candidates.includes(server)) return `chose ${server}, which is not one of [${candidates}]`
  if (policy === 'bounded-hash') {
    const weight = sumBy(candidates, (other) => before.upstreams[other]!.weight)
    if (lastChoice.weight !== weight)
      return `spreads its load over a weight of ${lastChoice.weight}, not ${weight}`
    const ring = ringOf(servers)
    let index = ring.successor(ring.position(attempts[id]!.key))
    const getOwner = () => ring.nodes[ring.ownerOf(index)]!
    while (
      getOwner() !== server &&
      (!candidates.includes(getOwner()) || passed.includes(getOwner()))
    )
      index++
    return getOwner() === server ? null : `chose ${server} for a key of ${getOwner()}`
  }
  if (policy !== 'least-load' && policy !== 'two-choices') return null
  const getCost = (candidate: NodeId) => {
    const { inFlight, recentErrors, weight } = before.upstreams[candidate]!
    return (inFlight + recentErrors + 1) / weight
  }
  const cheaper = candidates.filter((candidate) => getCost(candidate) < getCost(server)).length
  // Of two different servers, the better one is never the single worst.
  const allowed = policy === 'least-load' ? 0 : Math.max(0, candidates.length - 2)
  return cheaper <= allowed ? null : `chose ${server}, although ${cheaper} servers have less load`
}
