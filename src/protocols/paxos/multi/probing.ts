// Each ballot of a replica that cannot reach a quorum would depose a working leader. So one that keeps
// failing probes first, like Raft's pre-vote. Probing would be correct from the start; it begins at a
// threshold so that ordinary elections are the paper's.

import { type Ctx, isPhaseQuorum, type MultiPaxosNode } from './state.ts'

/** How often a candidate campaigns again before it falls back to probing. */
const retriesMax = 3

/** Counts the current campaign as failed. */
export function countFailures({ role }: MultiPaxosNode): number {
  return (role.failures ?? 0) + Number(role.type === 'candidate')
}

export function mustProbe(state: MultiPaxosNode): boolean {
  return countFailures(state) > retriesMax
}

/** Makes a follower probe before its next campaign. */
export function requireProbe(state: MultiPaxosNode): void {
  state.role = { type: 'follower', leader: null, failures: retriesMax + 1 }
}

export function sendProbes(state: MultiPaxosNode, ctx: Ctx): void {
  state.role = { type: 'follower', leader: null, failures: countFailures(state), reachable: [] }
  ctx.broadcast({ type: 'probe' })
}

/**
 * Returns whether the response is new, and a quorum of each phase is reachable: a leader that can be
 * elected but cannot choose would only block the others.
 */
export function recordProbeResponse({ role }: MultiPaxosNode, from: string, ctx: Ctx): boolean {
  if (role.type !== 'follower' || role.reachable?.includes(from) !== false) return false
  role.reachable.push(from)
  return isPhaseQuorum(1, role.reachable, ctx) && isPhaseQuorum(2, role.reachable, ctx)
}
