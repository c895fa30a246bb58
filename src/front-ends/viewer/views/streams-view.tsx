import type { StreamTask } from '../../../catalogue/protocols/checkpointing/streams/state.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/**
 * Streams: the records queued at each task, and the inputs blocked by barrier alignment. The style
 * `open` marks a cell as pending.
 */
export default {
  title: 'Tasks of the stream',
  kinds: ['stream-task'],
  getStatus({ isDeployed, blocked, attempt }) {
    const isAligning = blocked.length > 0
    return {
      role: !isDeployed ? 'stopped' : isAligning ? 'aligns' : 'runs',
      epoch: String(attempt),
      isEmphasized: isAligning,
    }
  },
  Panel({ nodes }) {
    const rows = nodes.map(({ id, up, state }): GridRow => {
      const { checkpoint, waiting, blocked, published } = state
      const publishedCount = sumBy(Object.values(published), ({ count }) => count)
      return {
        id,
        up,
        cells: [
          checkpoint,
          waiting.filter(({ type }) => type === 'record').length,
          blocked.length > 0 ? [blocked.join(' '), 'open'] : '',
          publishedCount || '',
        ],
      }
    })
    return (
      <StateGrid
        headings={['Task', 'Checkpoint', 'Records waiting', 'Inputs held up', 'Published']}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<StreamTask>
