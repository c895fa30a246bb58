import type { CrdtReplica } from '../../../catalogue/systems/crdts/replica.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { Grid } from './shared/grid.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'

/**
 * CRDTs: each replica's data and the number of updates it has seen. The style `open` marks a cell
 * as pending.
 */
export default {
  title: 'Replicas of the data',
  kinds: ['crdt-replica'],
  getStatus(state) {
    return { role: `${countUpdates(state)} updates` }
  },
  Panel({ nodes }) {
    const maxUpdates = Math.max(...nodes.map(({ state }) => countUpdates(state)))
    return (
      <Grid titles={['Replica', 'Updates', 'Data']}>
        {nodes.map(({ id, up, state }) => (
          <tr key={id}>
            <th scope="row" class={up ? '' : 'down'}>
              {id}
            </th>
            <td class={countUpdates(state) < maxUpdates ? 'open' : 'good'}>
              {countUpdates(state)}
            </td>
            <td>{shortJson(state.data, 200)}</td>
          </tr>
        ))}
      </Grid>
    )
  },
} satisfies ProtocolView<CrdtReplica>

function countUpdates(state: CrdtReplica): number {
  return Object.keys(state.known ?? {}).length
}
