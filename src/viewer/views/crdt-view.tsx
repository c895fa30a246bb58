import { shortJson } from '../../simulator/trace/short-json.ts'
import type { CrdtReplica } from '../../systems/crdts/replica.ts'
import type { NodeStatus } from '../model/lane-marks.ts'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'

/**
 * CRDTs: each replica's data and the number of updates it has seen. The style `open` marks a cell
 * as pending.
 */
export default {
  title: 'Replicas of the data',
  kinds: ['crdt-replica'],
  getStatus(state): NodeStatus {
    return { role: `${countUpdates(state)} updates`, epoch: '', isEmphasized: false }
  },
  Panel: Replicas,
} satisfies ProtocolView

function Replicas({ nodes }: { nodes: readonly ViewedNode[] }) {
  const maxUpdates = Math.max(...nodes.map(({ state }) => countUpdates(state)))
  return (
    <table class="grid">
      <thead>
        <tr>
          <th scope="col">Replica</th>
          <th scope="col">Updates</th>
          <th scope="col">Data</th>
        </tr>
      </thead>
      <tbody>
        {nodes.map(({ id, up, state }) => (
          <tr key={id}>
            <th scope="row" class={up ? '' : 'down'}>
              {id}
            </th>
            <td class={countUpdates(state) < maxUpdates ? 'open' : 'good'}>
              {countUpdates(state)}
            </td>
            <td>{shortJson((state as CrdtReplica).data, 200)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function countUpdates(state: unknown): number {
  return Object.keys((state as CrdtReplica).known ?? {}).length
}
