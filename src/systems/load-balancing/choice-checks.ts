// Checks of a balancer's choice of server. They return a violation message, or `null`.

import type { NodeId } from '../../simulator/node/context.ts'
import type { BalancerSettings } from './options.ts'
import type { Balancer } from './state.ts'

/** The cached rotation has the usable servers, or all of them if too few are usable. */
export function checkRotation(
  { rotation, servers, upstreams }: Balancer,
  { sites, panicBelow }: BalancerSettings,
): string | null {
  // With sites, the rotation also depends on locations, which are not in the state.
  if (rotation === null || sites.length > 0) return null
  const usable = servers.filter((id) => upstreams[id]!.isHealthy && !upstreams[id]!.isEjected)
  const isPanic = usable.length * 1_000_000 < panicBelow * servers.length
  const expected = isPanic ? servers : usable
  const isCurrent =
    rotation.isPanic === isPanic &&
    rotation.servers.length === expected.length &&
    expected.every((id, index) => rotation.servers[index] === id)
  return isCurrent ? null : `chooses among [${rotation.servers}], not among [${expected}]`
}

/** A new choice follows the policy, and a retry avoids the server that failed if it can. */
export function checkChoice(
  before: Balancer,
  { lastChoice, rotation, attempts, backingOff, servers, sent }: Balancer,
  { policy, ringOf }: BalancerSettings,
): string | null {
  if (lastChoice === null || lastChoice.id === before.lastChoice?.id)
    return sent === before.sent ? null : 'sends an attempt without recording its choice'
  const { id, server, passed } = lastChoice
  const retried = Object.keys(before.backingOff).find((attempt) => !(attempt in backingOff))
  const failedAt = retried === undefined ? null : before.backingOff[retried]!.server
  const others = rotation!.servers.filter((other) => other !== failedAt)
  const candidates = others.length > 0 ? others : rotation!.servers
  if (!candidates.includes(server)) return `chose ${server}, which is not one of [${candidates}]`
  if (policy === 'bounded-hash') {
    const weight = candidates.reduce((sum, other) => sum + before.upstreams[other]!.weight, 0)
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
