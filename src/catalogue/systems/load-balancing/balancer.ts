import { startRequestIdRange } from '../../../protocols/problems/request-ids.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import {
  checkHealth,
  endEjection,
  endEjectionsOfRemovedServers,
  onHealthy,
  sweepOutliers,
  watchForOutlier,
} from './health.ts'
import { type BalancerOptions, type BalancerSettings, resolveBalancerOptions } from './options.ts'
import { computeBackoff, halveThrottle, recordOutcome, shouldThrottle } from './overload.ts'
import { chooseServer } from './policies.ts'
import { getRotation, validateSites } from './rotation.ts'
import {
  addNewUpstreams,
  type Balancer,
  type Ctx,
  createInitialState,
  type Forwarded,
  type Refusal,
  type ServingMessage,
  type Timeout,
  timeouts,
} from './state.ts'

/**
 * A load balancer: in front of a service, as a sidecar beside its caller, or at an edge site in
 * front of other balancers.
 * @throws UsageError if the options are invalid.
 */
export const balancer: NodeFactory<Balancer, BalancerOptions> = withParsedOptions(
  defineNode<Balancer, ServingMessage, BalancerSettings, Timeout>('balancer', {
    initial: createInitialState,
    persistent: ['boots', 'servers', 'version'],
    // Timers that follow the monotonic clock.
    steady: timeouts,
    boot(state, ctx) {
      const { healthChecks, outliers, throttling } = ctx.options
      validateSites(ctx)
      // Increments `boots`, and moves `lastId` past all ids of earlier incarnations.
      startRequestIdRange(state)
      addNewUpstreams(state, ctx)
      if (healthChecks) checkHealth(state, ctx)
      if (outliers) ctx.after(outliers.every, 'sweep')
      if (throttling) ctx.after(throttling.halfLife, 'halfLife')
    },
    on: {
      request(state, { id, key, timeLeft }, ctx) {
        const request = {
          caller: ctx.caller,
          id,
          key,
          deadline: ctx.steadyNow + timeLeft,
          attempts: 0,
          server: null,
        }
        const refusal = shouldThrottle(state, ctx) ? 'throttled' : sendAttempt(state, request, ctx)
        if (refusal) refuse(request, refusal, false, ctx)
      },
      response(state, { id }, ctx) {
        const request = endAttempt(state, id, true, ctx)
        if (request) ctx.replyTo(request.caller, { type: 'response', id: request.id })
      },
      reject: (state, { id, reason, isFinal }, ctx) => failAttempt(state, id, reason, isFinal, ctx),
      healthCheck(state, { round }, ctx) {
        // The usable servers. In panic mode, too few are healthy and all are used.
        const { isPanic, servers } = getRotation(state, ctx)
        if (!isPanic && servers.length > 0)
          ctx.reply({ type: 'healthy', round, load: state.inFlight })
      },
      healthy: onHealthy,
      scaleTo(state, { version, servers }, ctx) {
        if (version > state.version) {
          state.version = version
          state.servers = [...servers]
          addNewUpstreams(state, ctx)
          endEjectionsOfRemovedServers(state, ctx)
        }
        const current = new Set(state.servers)
        // Removed servers that still have requests in flight.
        const awaited = Object.keys(state.upstreams).filter(
          (server) => !current.has(server) && state.upstreams[server]!.inFlight > 0,
        )
        ctx.reply({ type: 'scaled', version: state.version, awaited })
      },
    },
    timeout: {
      attempt: (state, ctx, id) => failAttempt(state, Number(id), 'timed out', false, ctx),
      backoff(state, ctx, id) {
        const request = state.backingOff[id]!
        delete state.backingOff[id]
        const refusal = sendAttempt(state, request, ctx)
        if (refusal) refuse(request, refusal, true, ctx)
      },
      // An error stops counting as load. The key is `<attempt id> <server>`.
      penalty(state, _ctx, key) {
        state.upstreams[key.slice(key.indexOf(' ') + 1)]!.recentErrors--
      },
      breaker({ breaker }) {
        breaker.phase = 'half-open'
      },
      healthCheck: checkHealth,
      sweep: sweepOutliers,
      ejection: endEjection,
      halfLife: halveThrottle,
    },
  }),
  resolveBalancerOptions,
)

/** Forwards a request to a server, or returns the reason for refusing it. */
function sendAttempt(state: Balancer, request: Forwarded, ctx: Ctx): Refusal | null {
  const { breaker } = state
  const timeLeft = Math.min(request.deadline - ctx.steadyNow, ctx.options.timeout ?? Infinity)
  if (timeLeft <= 0) return 'timed out'
  if (breaker.phase === 'open' || breaker.probe !== null) return 'breaker open'
  const choice = chooseServer(state, request, ctx)
  if (choice === null) return 'no server'
  const { id, server, isRetry } = choice
  if (breaker.phase === 'half-open') breaker.probe = id
  if (isRetry) state.retries++
  const upstream = state.upstreams[server]!
  upstream.sent++
  upstream.inFlight++
  state.sent++
  state.inFlight++
  state.lastChoice = choice
  state.attempts[id] = request
  request.server = server
  ctx.send(server, { type: 'request', id, key: request.key, timeLeft, attempt: ++request.attempts })
  ctx.after(timeLeft, 'attempt', `${id}`)
  return null
}

/** Records an attempt's outcome and returns its request; `null` if it had already ended. */
function endAttempt(state: Balancer, id: number, isSuccess: boolean, ctx: Ctx): Forwarded | null {
  const request = state.attempts[id]
  if (request === undefined) return null
  delete state.attempts[id]
  ctx.cancel('attempt', `${id}`)
  const upstream = state.upstreams[request.server!]!
  state.inFlight--
  // The correct rule always releases the in-flight count.
  if (ctx.options.rules.releases(isSuccess)) upstream.inFlight--
  if (isSuccess) {
    upstream.succeeded++
    state.succeeded++
  } else upstream.failed++
  watchForOutlier(state, request.server!, isSuccess, ctx)
  recordOutcome(state, id, isSuccess, ctx)
  return request
}

function failAttempt(
  state: Balancer,
  id: number,
  reason: Refusal,
  isFinal: boolean,
  ctx: Ctx,
): void {
  const { policy, errorPenalty, retry, rules } = ctx.options
  const request = endAttempt(state, id, false, ctx)
  if (request === null) return
  if (policy === 'least-load' || policy === 'two-choices') {
    state.upstreams[request.server!]!.recentErrors++
    ctx.after(errorPenalty, 'penalty', `${id} ${request.server}`)
  }
  const wait = rules.isRetriable(isFinal) ? computeBackoff(state, request, ctx) : null
  if (wait === null) refuse(request, reason, isFinal || (retry?.attempts ?? 1) > 1, ctx)
  else {
    state.backingOff[id] = request
    ctx.after(wait, 'backoff', `${id}`)
  }
}

function refuse({ caller, id }: Forwarded, reason: Refusal, isFinal: boolean, ctx: Ctx): void {
  ctx.replyTo(caller, { type: 'reject', id, reason, isFinal })
}
