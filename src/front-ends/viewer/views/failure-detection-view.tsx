import type { Opinions } from '../../../catalogue/protocols/failure-detection/state.ts'
import { Grid } from './shared/grid.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'

/** Limits on table rows and on observer names per cell. */
const [maxMembers, maxNames] = [12, 4]

/**
 * Failure detection: which members are suspected or declared dead, and by whom. A node's `opinions`
 * hold the status (`standing`) that it assigns to each member.
 */
export default {
  title: 'Failure suspicions',
  kinds: ['swim', 'heartbeats'],
  getStatus(state) {
    const statuses = Object.values(state.opinions).map(({ standing }) => standing)
    const [suspects, dead] = ['suspect', 'faulty'].map(
      (status) => statuses.filter((other) => other === status).length,
    )
    const role = [suspects && `suspects ${suspects}`, dead && `${dead} dead`]
      .filter(Boolean)
      .join(', ')
    return { role: role || 'all alive' }
  },
  Panel({ nodes }) {
    const observers = nodes.filter(({ up }) => up)
    const reports = new Map(
      nodes.map(({ id, up }) => [id, { up, faulty: [] as string[], suspect: [] as string[] }]),
    )
    for (const { id, state } of observers)
      for (const [member, { standing }] of Object.entries(state.opinions))
        if (standing !== 'alive') reports.get(member)?.[standing].push(id)
    const suspected = [...reports]
      .filter(([, { up, faulty, suspect }]) => !up || faulty.length + suspect.length > 0)
      .sort(
        ([, a], [, b]) => b.faulty.length - a.faulty.length || b.suspect.length - a.suspect.length,
      )
    if (suspected.length === 0)
      return <p class="empty">All members are up and none is suspected.</p>
    const renderObservers = (ids: readonly string[], colour: string) => {
      const share = `${(100 * ids.length) / observers.length}%`
      return (
        <td
          title={ids.join(' ')}
          style={{
            background: `linear-gradient(to right, var(--${colour}-soft) ${share}, transparent ${share})`,
          }}
        >
          {ids.length > maxNames ? `${ids.length} of ${observers.length}` : ids.join(' ')}
        </td>
      )
    }
    return (
      <Grid titles={['Member', 'Declared dead by', 'Suspected by']}>
        {suspected.slice(0, maxMembers).map(([id, { up, faulty, suspect }]) => (
          <tr key={id}>
            <th scope="row">
              {id}, {up ? 'up' : 'down'}
            </th>
            {renderObservers(faulty, up ? 'bad' : 'good')}
            {renderObservers(suspect, 'warn')}
          </tr>
        ))}
        {suspected.length > maxMembers && (
          <tr>
            <td colSpan={3}>and {suspected.length - maxMembers} more</td>
          </tr>
        )}
      </Grid>
    )
  },
} satisfies ProtocolView<Opinions>
