import type { RaftServer } from '../../../../protocols/raft/state.ts'
import type { NodeStatus } from '../../../../simulator/trace/node-status.ts'

/**
 * The Raft servers nested in a node's state under `name`. `parts` holds a node's nested protocols,
 * by name and then by instance id.
 */
export function getNestedRaftServers(state: unknown, name: string): RaftServer[] {
  const { parts } = state as { parts: Record<string, Record<string, { state: RaftServer }>> }
  return Object.values(parts[name]!).map((part) => part.state)
}

/** The status of a node whose only Raft server is nested under `log`. */
export function getNestedRaftStatus(state: unknown): NodeStatus {
  const { role, currentTerm } = getNestedRaftServers(state, 'log')[0]!
  return { role: role.type, epoch: String(currentTerm), isEmphasized: role.type === 'leader' }
}
