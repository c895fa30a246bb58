import { countRecords } from '../../../catalogue/systems/hdfs/blocks.ts'
import type { DataNode } from '../../../catalogue/systems/hdfs/data-node/state.ts'
import type { JournalNode } from '../../../catalogue/systems/hdfs/journal-node.ts'
import {
  type BlockInfo,
  listFilesBelow,
} from '../../../catalogue/systems/hdfs/name-node/namespace.ts'
import type { NameNode } from '../../../catalogue/systems/hdfs/name-node/state.ts'
import { Grid } from './shared/grid.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'

const rowsMax = 100

/**
 * HDFS: the blocks known to the NameNode, and the replicas actually on each DataNode's disk. The
 * style `open` marks a cell as pending.
 */
export default {
  title: 'Blocks of HDFS',
  kinds: ['hdfs-name-node', 'hdfs-journal-node', 'hdfs-data-node'],
  getStatus(state) {
    if ('promisedEpoch' in state) return { role: 'journal', epoch: `${state.promisedEpoch}` }
    if ('receivers' in state)
      return {
        role: Object.keys(state.receivers).length > 0 ? 'in a pipeline' : 'stores',
      }
    const { role, safeMode, epoch } = state
    if (role !== 'active') return { role: role === 'standby' ? role : 'taking over' }
    return { role: safeMode === null ? role : 'safe mode', epoch: `${epoch}`, isEmphasized: true }
  },
  Panel({ nodes }) {
    const [latest] = nodes
      .filter(({ kind, up }) => up && kind === 'hdfs-name-node')
      .map(({ state }) => state as NameNode)
      .sort((a, b) => b.epoch - a.epoch)
    if (latest === undefined) return <p class="empty">No NameNode is up.</p>
    const { root, files, blocks } = latest.namespace
    const rows = listFilesBelow(root, '/').flatMap(([path, file]) =>
      files[file]!.blocks.map((id) => [path, blocks[id]!] as const),
    )
    if (rows.length === 0) return <p class="empty">There is no block yet.</p>
    const dataNodes = nodes.filter(({ kind }) => kind === 'hdfs-data-node')
    const titles = dataNodes.map(({ id, state, up }) => (
      <>
        {id} <small>{up ? (state as DataNode).rack : 'down'}</small>
      </>
    ))
    return (
      <Grid titles={['records', 'stamp', ...titles]}>
        {rows.slice(0, rowsMax).map(([path, block]) => (
          <tr key={block.id}>
            <th scope="row">
              {path} <small>{block.id}</small>
            </th>
            <td class={block.state === 'complete' ? '' : 'open'} title={block.state}>
              {block.generationStamp}
            </td>
            {dataNodes.map(({ id, state, up }) => {
              const isReplicationPending =
                latest.pending[block.id]?.some(({ target }) => target === id) ?? false
              const [text, tone] = createReplicaCell(state as DataNode, block, isReplicationPending)
              return (
                <td key={id} class={up ? tone : ''}>
                  {text}
                </td>
              )
            })}
          </tr>
        ))}
        {rows.length > rowsMax && (
          <tr>
            <td colSpan={dataNodes.length + 2}>and {rows.length - rowsMax} more blocks</td>
          </tr>
        )}
      </Grid>
    )
  },
} satisfies ProtocolView<NameNode | JournalNode | DataNode>

function createReplicaCell(
  { replicas, temporary }: DataNode,
  { id, generationStamp }: BlockInfo,
  isReplicationPending: boolean,
): [text: string, tone: string] {
  const replica = replicas[id]
  if (temporary[id]) return ['TEMPORARY', 'open']
  if (replica === undefined) return isReplicationPending ? ['↓', 'open'] : ['', '']
  if (replica.isCorrupt) return ['corrupt', 'bad']
  if (replica.generationStamp < generationStamp) return ['stale', 'bad']
  const length = countRecords(replica.packets)
  // RUR is HDFS's "replica under recovery".
  const state = replica.recoveryId > 0 ? 'RUR' : replica.state
  return state === 'FINALIZED' ? [`${length}`, 'good'] : [`${length} ${state}`, 'open']
}
