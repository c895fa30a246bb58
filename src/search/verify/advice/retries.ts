import { hasExternalNodes } from '../../../simulator/simulation/scenario/event-cost.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { redelivers } from '../../../simulator/simulation/scenario/verify-bounds.ts'

/** Says what to do if a liveness property needs a timer that the bounds do not let fire. */
export function adviseOnTimeouts(scenario: Scenario): string {
  const bounds = scenario.verify!
  if (bounds.timeouts === undefined) return 'add the timers that it needs to mayFire'
  const raise = bounds.mayFire ? 'raise it, add the timers that it needs to mayFire' : 'raise it'
  const network =
    redelivers(bounds) && canUseSet(scenario) ? '' : ` and ${adviseOnRetries(scenario)}`
  return `${raise}, or if the timers only retry, remove it${network}`
}

/** Says how to check a design with unlimited retries, without losing a fault that it allows. */
export function adviseOnRetries(scenario: Scenario): string {
  if (!canUseSet(scenario))
    return `model the links as lossy queues of limited length, as in the guide "From TLA+ and Quint"`
  const { drops = 0, crashes = 0, duplicates = 0, mayEnd } = scenario.verify!
  const properties = [...scenario.holds, ...scenario.violates]
  const needsProgress = mayEnd !== undefined || properties.some(({ type }) => type === 'eventually')
  // A set delivers a message again that came too early or to a crashed node, unless it is dropped.
  const losses = needsProgress ? Math.max(1, drops + crashes) : drops
  const bounds = losses > 0 ? `network: 'duplicating', drops: ${losses}` : "network: 'set'"
  return `use ${bounds}${duplicates > 0 ? ' in place of duplicates' : ''}`
}

/**
 * A set of messages has no order, no connections and no moment without messages. A node whose state
 * is the log of its inputs would grow with each redelivery.
 */
function canUseSet({ verify, nodes }: Scenario): boolean {
  const { network, breaks, synchronous } = verify!
  const hasGenerator = Object.values(nodes).some(({ definition }) => definition.run !== null)
  if (hasGenerator || hasExternalNodes({ nodes })) return false
  return network !== 'ordered' && breaks === undefined && !synchronous
}
