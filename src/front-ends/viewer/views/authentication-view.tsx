import type { Correspondent } from '../../../catalogue/systems/authentication/correspondent.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridCell, StateRow } from './shared/state-grid.tsx'

const numbersShown = 8

/**
 * Authenticated messages: the newest sequence numbers of each replay window, and the last
 * rejection. The style `open` marks a cell as pending.
 */
export default {
  title: 'Replay windows',
  kinds: ['correspondent'],
  getStatus: (state) => ({
    role: `key ${state.endpoint.keyId}`,
  }),
  Panel({ nodes }) {
    const rows = nodes.flatMap(({ id, up, state }) => {
      const { endpoint, log } = state
      return Object.entries(endpoint.inbound).map(([from, { highest, seen }]) => {
        // `sealed` is the authenticated message, and `fate` is 'sent', 'accepted' or why it was
        // rejected.
        const refused = log.findLast(
          ({ fate, sealed }) => sealed.from === from && fate !== 'sent' && fate !== 'accepted',
        )
        const numbers = Array.from(
          { length: numbersShown },
          (_, offset) => highest - numbersShown + 1 + offset,
        )
        const oldest = Math.max(0, highest - endpoint.windowSize)
        const cells = numbers.map(
          (number): GridCell =>
            number <= oldest ? '' : [number, seen.includes(number) ? 'good' : 'open'],
        )
        cells.push(refused ? [`${refused.sealed.number} ${refused.fate}`, 'bad'] : '')
        return <StateRow key={`${from} ${id}`} id={`${from} → ${id}`} up={up} cells={cells} />
      })
    })
    if (rows.length === 0) return <p class="empty">No message has been accepted yet.</p>
    return (
      <table class="grid">
        <thead>
          <tr>
            <th scope="col">channel</th>
            <th scope="col" colSpan={numbersShown}>
              accepted, or still awaited
            </th>
            <th scope="col">refused last</th>
          </tr>
        </thead>
        <tbody>{rows}</tbody>
      </table>
    )
  },
} satisfies ProtocolView<Correspondent>
