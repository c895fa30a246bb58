import type { Message } from '../../../../protocols/raft/messages.ts'
import { findProgress, type RaftServer } from '../../../../protocols/raft/state.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import { LogBoxes, type LogRow } from '../../views/shared/log-boxes.tsx'
import type { ViewedNode } from '../../views/shared/protocol-view.ts'
import { listVoters, toLogRow } from '../../views/shared/raft-log.ts'
import { StateGrid } from '../../views/shared/state-grid.tsx'
import type { ProtocolDrawing } from './protocol-drawing.ts'

export const raftDrawing: ProtocolDrawing<RaftServer, Message> = {
  kinds: ['raft'],
  legend: "Numbers and colours: terms. Dots: a candidate's votes.",
  describeNode({ state }) {
    const { role } = state
    return 'votes' in role ? { votes: listVoters(state).map((id) => role.votes.includes(id)) } : {}
  },
  describeMessage(message) {
    if ('voteGranted' in message) {
      const vote = message.type === 'preVoteResponse' ? 'pre-vote' : 'vote'
      return {
        label: `${vote} ${message.voteGranted ? 'granted' : 'refused'}`,
        isGranted: message.voteGranted,
      }
    }
    if (message.type === 'appendEntriesResponse')
      return {
        label: message.success ? `match ${message.matchIndex}` : 'refused',
        isGranted: message.success,
      }
    if (message.type === 'notLeader') return { isGranted: false }
    if (message.type !== 'appendEntries') return {}
    const {
      prevLogIndex,
      entries: { length },
    } = message
    if (length === 0) return { label: 'heartbeat' }
    return { label: `append ${prevLogIndex + 1}${length > 1 ? `–${prevLogIndex + length}` : ''}` }
  },
  renderDetails: ({ state: { role } }) =>
    role.type === 'leader' && (
      <StateGrid
        headings={['Follower', 'nextIndex', 'matchIndex']}
        rows={role.progress.map(({ server, nextIndex, matchIndex }) => ({
          id: server,
          cells: [nextIndex, matchIndex],
        }))}
      />
    ),
  Panel: ({ nodes }) => (
    <LogBoxes
      rows={nodes.map((node) => toRowWithProgress(node, nodes))}
      explanation="A box is an entry with its term; filled if committed. The leader's view: ◆ is nextIndex, and the line ends at matchIndex."
    />
  ),
}

/** Adds the progress known to the leader of the server's term, or else to the latest leader. */
function toRowWithProgress(
  node: ViewedNode<RaftServer>,
  nodes: readonly ViewedNode<RaftServer>[],
): LogRow {
  const row = toLogRow(node)
  const leaders = sortBy(
    nodes.filter(({ up, state }) => up && state.role.type === 'leader'),
    ({ state }) => -state.currentTerm,
  )
  const leader =
    leaders.find(({ state }) => state.currentTerm === node.state.currentTerm) ?? leaders[0]
  const role = leader?.state.role
  const progress = role?.type === 'leader' && !leaders.includes(node) && findProgress(role, node.id)
  if (!progress) return row
  const { nextIndex, matchIndex } = progress
  const length = Math.max(row.boxes.length, nextIndex - row.first + 1)
  return {
    ...row,
    note: `${row.note}\nnext ${nextIndex}, match ${matchIndex}`,
    boxes: Array.from({ length }, (_, offset) => row.boxes[offset] ?? null),
    getCellClass: (index) => (index === nextIndex ? 'next' : index <= matchIndex ? 'matched' : ''),
  }
}
