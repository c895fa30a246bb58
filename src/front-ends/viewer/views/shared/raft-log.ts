import type { RaftServer } from '../../../../protocols/raft/state.ts'
import { shortJson } from '../../../../simulator/trace/short-json.ts'
import type { LogRow } from './log-boxes.tsx'
import type { ViewedNode } from './protocol-view.ts'

export function toLogRow({ id, up, state }: ViewedNode<RaftServer>): LogRow {
  const { log, snapshot, commitIndex, currentTerm, votedFor, role } = state
  const vote = votedFor === null ? '' : `, voted for ${votedFor}`
  return {
    id,
    up,
    note: `term ${currentTerm}${listVoters(state).includes(id) ? vote : ', not a voter'}${formatVotes(role)}`,
    first: snapshot.lastIndex + 1,
    boxes: log.map((entry, offset) => {
      const index = snapshot.lastIndex + 1 + offset
      return {
        epoch: entry.term,
        content: entry,
        isCommitted: index <= commitIndex,
        title: `index ${index}, term ${entry.term}: ${shortJson(entry, 120)}${index <= commitIndex ? ', committed' : ''}`,
      }
    }),
  }
}

export function listVoters({ log, snapshot }: RaftServer): readonly string[] {
  return (log.findLast((entry) => entry.type === 'configuration') ?? snapshot).configuration.voters
}

function formatVotes(role: RaftServer['role']): string {
  return role.type === 'candidate' || role.type === 'preCandidate'
    ? `, has votes of ${role.votes.join(' ')}`
    : ''
}
