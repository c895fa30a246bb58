import type { RaftServer } from '../../../protocols/raft/state.ts'
import { inferStatus } from '../../../simulator/trace/node-status.ts'
import { LogBoxes } from './shared/log-boxes.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'
import { toLogRow } from './shared/raft-log.ts'

/** Raft: each server's log as boxes by term, the committed part filled. */
export default {
  title: 'Logs of Raft',
  kinds: ['raft'],
  getStatus: inferStatus,
  Panel({ nodes }) {
    return (
      <LogBoxes
        rows={nodes.map(toLogRow)}
        explanation="A box is an entry with its term. Filled: committed."
      />
    )
  },
} satisfies ProtocolView<RaftServer>
