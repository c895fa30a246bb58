// The properties of load balancers, their backends and their traffic.

import { getField, setField } from '../../../simulator/data/kind.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { each } from '../../../simulator/properties/each.ts'
import { eventually } from '../../../simulator/properties/eventually.ts'
import {
  type CheckResult,
  createKindProperty,
  createMemoryProperty,
  type Property,
} from '../../../simulator/properties/property.ts'
import { type Backend, backend } from './backend.ts'
import { balancer } from './balancer.ts'
import type { Balancer, Choice } from './state.ts'
import { type Traffic, traffic } from './traffic.ts'

/**
 * A property checked per balancer, with monitor state (`memory`) that resets on a crash. `check`
 * returns `true`, a violation message, or `null` if there was nothing to check. It reads the
 * balancer's configured limits from `state.promised`.
 */
function defineBalancerProperty<Memory extends object>(
  name: string,
  createMemory: () => Memory,
  check: (state: Balancer, memory: Memory) => CheckResult | null,
): Property {
  return createKindProperty<Balancer, Record<NodeId, Memory>>(name, balancer, {
    observer:
      () =>
      (memoryByNode, state, { id, up }) => {
        if (!up || memoryByNode[id] === undefined) memoryByNode[id] = createMemory()
        const result = check(state, memoryByNode[id])
        return typeof result === 'string' ? `${id} ${result}` : result
      },
  })
}

/** A property checked on each choice of a server. */
function defineChoiceProperty(
  name: string,
  check: (state: Balancer, choice: Choice) => CheckResult | null,
): Property {
  return defineBalancerProperty(
    name,
    () => ({ checked: 0 }),
    (state, memory) => {
      const choice = takeNewChoice(state, memory)
      return choice && check(state, choice)
    },
  )
}

/** Returns the latest choice, unless it was already checked (its id is `memory.checked`). */
function takeNewChoice({ lastChoice }: Balancer, memory: { checked: number }): Choice | null {
  if (lastChoice === null || lastChoice.id === memory.checked) return null
  memory.checked = lastChoice.id
  return lastChoice
}

/** Derives the load from sent and completed attempts, independently of the policy's own counter. */
function getLoadAndBound(
  { upstreams, promised, inFlight }: Balancer,
  server: NodeId,
  choice: Choice,
) {
  const { sent, succeeded, failed, weight } = upstreams[server]!
  return {
    load: sent - succeeded - failed,
    bound: Math.ceil((promised.balance * inFlight * weight) / choice.weight),
  }
}

/** For 'bounded-hash': no request takes a server above ⌈balance × average load⌉. */
export const loadsAreBounded = defineChoiceProperty('loads are bounded', (state, choice) => {
  if (state.promised.policy !== 'bounded-hash') return null
  const { load, bound } = getLoadAndBound(state, choice.server, choice)
  return (
    load <= bound || `has ${load} requests in flight at ${choice.server}, whose bound is ${bound}`
  )
})

/** For 'bounded-hash': a key skips a usable server only if that server is at its bound. */
export const onlyFullServersArePassedOver = defineChoiceProperty(
  'only full servers are passed over',
  (state, choice) => {
    for (const server of choice.passed) {
      const { load, bound } = getLoadAndBound(state, server, choice)
      if (load < bound)
        return `passed over ${server}, which has ${load} requests in flight and room for ${bound}`
    }
    return choice.passed.length > 0 || null
  },
)

/** No request goes to an unhealthy or ejected server, except in panic mode. */
export const onlyUsableServersAreChosen = defineChoiceProperty(
  'only usable servers are chosen',
  ({ upstreams, rotation }, { server }) => {
    const { isHealthy, isEjected } = upstreams[server]!
    return (
      (isHealthy && !isEjected) ||
      rotation?.isPanic ||
      `chose ${server}, which is ${isEjected ? 'ejected' : 'unhealthy'}`
    )
  },
)

/** A failing server out of n accounts for at most 2/n of all attempts, plus a tolerance of 20. */
export const errorsDoNotAttract = defineChoiceProperty(
  'errors do not attract requests',
  ({ upstreams, sent, servers }, { server }) => {
    const { failed } = upstreams[server]!
    if (failed === 0) return null
    return (
      failed <= (2 * sent) / servers.length + 20 ||
      `lost ${failed} of ${sent} attempts to ${server}, one server of ${servers.length}`
    )
  },
)

/**
 * For 'weighted' and 'round-robin': in each cycle, a server gets as many first attempts as its
 * weight.
 */
export const sharesFollowWeights = defineBalancerProperty(
  'shares follow weights',
  () => ({ checked: 0, rotation: 0, turns: 0, shares: {} as Record<NodeId, number> }),
  (state, cycle) => {
    const { policy } = state.promised
    const choice = takeNewChoice(state, cycle)
    if (choice === null || choice.isRetry || (policy !== 'weighted' && policy !== 'round-robin'))
      return null
    // `rotation` identifies the balancer's current list of usable servers.
    const { weight, rotation } = state.upstreams[choice.server]!
    if (cycle.rotation !== rotation || cycle.turns === choice.weight)
      Object.assign(cycle, { rotation, turns: 0, shares: {} })
    const share = (cycle.shares[choice.server] ?? 0) + 1
    cycle.shares[choice.server] = share
    cycle.turns++
    return (
      share <= weight ||
      `gave ${choice.server}, of weight ${weight}, ${share} turns in a cycle of ${choice.weight}`
    )
  },
)

/** No more servers are ejected than `outliers.atMost` allows, though one always may be. */
export const ejectionsAreCapped = defineBalancerProperty(
  'ejections are capped',
  () => ({ ejected: 0 }),
  ({ ejected, servers, promised }, before) => {
    const hasGrown = ejected > before.ejected
    before.ejected = ejected
    if (!hasGrown) return null
    const cap = Math.max(1, Math.floor((servers.length * promised.ejectable) / 1_000_000))
    return ejected <= cap || `has ejected ${ejected} of ${servers.length} servers, and may ${cap}`
  },
)

/** With a `budget`: retries are at most half of its tokens, plus its ratio of the successes. */
export const retriesStayWithinBudget = defineChoiceProperty(
  'retries stay within the budget',
  ({ promised: { budget }, retries, succeeded }, { isRetry }) => {
    if (budget === null || !isRetry) return null
    const allowed = Math.floor(budget.tokens / 2 + (succeeded * budget.ratio) / 1_000_000)
    return (
      retries <= allowed ||
      `has made ${retries} retries, where ${succeeded} successes pay for ${allowed}`
    )
  },
)

/** An open circuit breaker lets no request through, and a half-open one a single request. */
export const breakerLetsOneTry = defineBalancerProperty(
  'a breaker lets one request try',
  () => ({ checked: 0, tries: 0 }),
  (state, memory) => {
    const { phase } = state.breaker
    if (phase !== 'half-open') memory.tries = 0
    if (takeNewChoice(state, memory) === null || phase === 'closed') return null
    return (
      (phase === 'half-open' && ++memory.tries === 1) ||
      `sent a request too many while its breaker was ${phase}`
    )
  },
)

/** No backend ever has more than `atMost` running and queued requests. */
export function noServerIsSwamped(atMost: number): Property {
  is.integer()(atMost, 'atMost of noServerIsSwamped(atMost)')
  return always(
    'no server is swamped',
    backend,
    each(
      ({ running, waiting }, { id }) =>
        running + waiting <= atMost ||
        `${id} has ${running + waiting} requests, more than ${atMost}`,
    ),
  )
}

/** No service receives more than `times` times the requests that users have sent. */
export function attemptsDoNotMultiply(times: number): Property {
  is.integer()(times, 'times of attemptsDoNotMultiply(times)')
  return createMemoryProperty('attempts do not multiply', [traffic.kind, backend.kind], {
    memory: () => ({
      sent: 0,
      received: {} as Record<string, number>,
      counted: {} as Record<NodeId, number>,
    }),
    observer:
      () =>
      (memory, rawState, { id }) => {
        const state = rawState as Traffic | Backend
        const total = 'sent' in state ? state.sent : state.received
        // A crash resets the node's own counter.
        const increase = Math.max(0, total - (memory.counted[id] ?? 0))
        memory.counted[id] = total
        if ('sent' in state) {
          memory.sent += increase
          return null
        }
        const received = (getField(memory.received, state.service) ?? 0) + increase
        setField(memory.received, state.service, received)
        return (
          received <= times * memory.sent ||
          `${state.service} has had ${received} attempts, and users have sent ${memory.sent}`
        )
      },
  })
}

/**
 * Once faults have ended, every traffic source gets `inARow` (default 30) consecutive responses
 * before their deadlines, optionally `within` a time in µs.
 */
export function goodputRecovers(
  options: { readonly inARow?: number; readonly within?: Micros } = {},
): Property {
  const { inARow, within } = is.settings({
    inARow: is.integer({ default: 30 }),
    within: is.nullable(is.time()),
  })(options, 'goodputRecovers')
  const name = 'goodput recovers'
  return {
    name,
    type: 'eventually',
    kinds: [traffic.kind],
    monitor(nodes) {
      const baseline: Record<NodeId, number> = {}
      const hasRecovered = each(({ answered, answeredInARow }: Traffic, { id }) => {
        baseline[id] ??= answered
        const newResponses = answered - baseline[id]
        return (
          Math.min(newResponses, answeredInARow) >= inARow ||
          `${id} got ${newResponses} answers in time, and is short of ${inARow} in a row`
        )
      })
      const goal = eventually(name, traffic, hasRecovered, within === null ? {} : { within })
      // Without `started` the predicate is first evaluated at healing, so earlier replies do not
      // count.
      const { started: _started, ...monitor } = goal.monitor(nodes)
      return monitor
    },
  }
}
