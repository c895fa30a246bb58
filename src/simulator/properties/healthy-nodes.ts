// Building blocks of goals that demand nothing of nodes with a permanent fault.

import type { NodeId } from '../node/context.ts'
import type { NodeView, Property } from './property.ts'

export function isHealthy(node: NodeView): boolean {
  return node.isHealthy !== false
}

/** Returns a test by id, which follows the nodes as the run goes on. An unknown id is healthy. */
export function createHealthCheck(nodes: readonly NodeView[]): (id: NodeId) => boolean {
  const byId = new Map(nodes.map((node) => [node.id, node]))
  return (id) => byId.get(id)?.isHealthy !== false
}

/** Builds a goal that needs the health of nodes whose states it does not read. */
export function withHealthCheck(
  createGoal: (isHealthy: (id: NodeId) => boolean) => Property,
): Property {
  return {
    // The model checker uses this form, and has no permanent faults.
    ...createGoal(() => true),
    monitor: (nodes) => createGoal(createHealthCheck(nodes)).monitor(nodes),
  }
}

/**
 * Lists the servers that should follow the leader, and do not. A healthy leader must reach every
 * healthy server. One that has lost links for good may stay in office with any majority.
 */
export function listMissingFollowers<State>(
  leader: NodeView<State>,
  servers: readonly NodeView<State>[],
  follows: (server: NodeView<State>) => boolean,
): NodeView<State>[] {
  const missing = servers.filter((server) => server !== leader && !follows(server))
  if (isHealthy(leader)) return missing.filter(isHealthy)
  const followers = servers.filter((server) => server.up && !missing.includes(server))
  return 2 * followers.length > servers.length ? [] : missing.filter(isHealthy)
}
