import type { SnapshotProcess } from '../../../catalogue/protocols/checkpointing/snapshots/state.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/** Chandy–Lamport: each process's recorded state and channels, and the markers it still awaits. */
export default {
  title: 'Snapshots',
  kinds: ['chandy-lamport'],
  getStatus(state) {
    const isRecording = Object.values(state.recordings).some(({ open }) => open.length > 0)
    return { role: isRecording ? 'records' : 'runs', isEmphasized: isRecording }
  },
  Panel({ nodes }) {
    const rows = nodes.flatMap(({ id, up, state }) =>
      Object.entries(state.recordings).map(([initiator, { number, record, open }]): GridRow => {
        const channelStates = Object.entries(record.channels).flatMap(([from, messages]) =>
          messages.length === 0 ? [] : `${from}: ${shortJson(messages, 30)}`,
        )
        return {
          id: `${id}, for ${initiator}'s no. ${number}`,
          up,
          cells: [
            shortJson(record.state, 40),
            channelStates.join(' '),
            open.length > 0 ? [open.join(' '), 'open'] : ['none', 'good'],
          ],
        }
      }),
    )
    if (rows.length === 0) return <p class="empty">No snapshot has begun.</p>
    return (
      <StateGrid
        headings={['Record of', 'State', 'In flight from', 'Markers missing']}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<SnapshotProcess>
