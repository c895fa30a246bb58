import type { Recoverable } from '../../../catalogue/protocols/checkpointing/recovery/state.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/**
 * Rollback recovery: each process's progress and checkpoints. The style `open` marks a cell as
 * pending.
 */
export default {
  title: 'Checkpoints and logs',
  kinds: ['recoverable'],
  getStatus({ status, epoch }) {
    return { role: status, epoch: String(epoch) }
  },
  Panel({ nodes }) {
    const rows = nodes.map(({ id, up, state }): GridRow => {
      const { status, now: current, checkpoints, log, rollbacks } = state
      const points = checkpoints.map(({ events }) => events)
      const shown = points.length > 8 ? [points[0], '…', ...points.slice(-6)] : points
      return {
        id,
        up,
        cells: [
          [current.events, status === 'running' ? 'good' : 'open'],
          shown.join(' '),
          log.length,
          rollbacks,
        ],
      }
    })
    return (
      <StateGrid
        headings={['Process', 'Events', 'Checkpoints at', 'Logged', 'Rollbacks']}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<Recoverable>
