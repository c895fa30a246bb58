import type { Database, FileNode } from '../../../catalogue/systems/chubby/database.ts'
import type { SessionId } from '../../../catalogue/systems/chubby/messages.ts'
import type { ChubbyReplica } from '../../../catalogue/systems/chubby/state.ts'
import type { MultiPaxosNode } from '../../../protocols/paxos/multi/state.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/**
 * A Chubby cell: its files according to the latest master, with lock holders and caching clients.
 * The style `open` marks a cell as pending.
 */
export default {
  title: 'Files of the Chubby cell',
  kinds: ['chubby'],
  getStatus({ master }) {
    if (master === null) return { role: 'replica' }
    const isTakingOver = master.unawareCount > 0
    return {
      role: isTakingOver ? 'taking over' : 'master',
      epoch: String(master.epoch),
      isEmphasized: true,
    }
  },
  Panel({ nodes }) {
    const [latest] = nodes
      .filter(({ up, state }) => up && state.master !== null)
      .sort((a, b) => b.state.master!.epoch - a.state.master!.epoch)
    if (latest === undefined) return <p class="empty">The cell has no master.</p>
    const master = latest.state.master!
    const { files, sessions } = getDatabase(latest.state)
    const formatClients = (ids: readonly SessionId[]) =>
      ids.map((id) => sessions[id]?.client ?? id).join(' ')
    const rows = Object.entries(files).map(([path, file]): GridRow => {
      const usage = master.files[path]
      const isChanging = usage !== undefined && usage.changes.length + usage.underWay > 0
      const contents = file.contents === '' ? '' : `${file.contents} (${file.contentGeneration})`
      return {
        id: path,
        cells: [
          [contents, isChanging ? 'open' : ''],
          [
            formatLock(file, formatClients),
            file.mode === null ? (file.isDelayed ? 'open' : '') : 'good',
          ],
          formatClients(usage?.cachedBy ?? []),
        ],
      }
    })
    return (
      <StateGrid
        headings={[`File, as ${latest.id} has it`, 'Contents', 'Lock', 'Copies']}
        rows={rows}
        maxRows={Infinity}
      />
    )
  },
} satisfies ProtocolView<ChubbyReplica>

function formatLock(
  { holders, mode, isDelayed, lockGeneration }: FileNode,
  formatClients: (ids: readonly SessionId[]) => string,
): string {
  if (isDelayed) return 'in lock-delay'
  return mode === null ? '' : `${formatClients(holders)}, ${mode} (${lockGeneration})`
}

/** The state machine of the replica's nested Multi-Paxos log, whose only instance has the id ''. */
function getDatabase(state: unknown): Database {
  const { parts } = state as { parts: { log: { '': { state: MultiPaxosNode } } } }
  return parts.log[''].state.replica.machine as Database
}
