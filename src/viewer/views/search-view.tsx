import { formatTime } from '../../simulator/kernel/time.ts'
import type { SearchLeaf } from '../../systems/search/leaf.ts'
import type { SearchRoot } from '../../systems/search/state.ts'
import type { ProtocolView } from './shared/protocol-view.ts'

const searchesMax = 8

/** Distributed search: the leaves that the oldest searches wait for, and each leaf's activity. */
export default {
  title: 'Searches and leaves',
  kinds: ['search-root', 'search-leaf'],
  getStatus(state) {
    if ('gatherings' in state) return { role: 'root', isEmphasized: true }
    return { role: state.running === null ? 'idle' : 'searches' }
  },
  Panel({ nodes }) {
    const root = nodes.find(({ kind }) => kind === 'search-root')!
    const { gatherings, probation, hedges, requests } = root.state as SearchRoot
    const searches = Object.values(gatherings)
    return (
      <table class="grid">
        <tbody>
          <tr class={root.up ? '' : 'down'}>
            <th scope="row">root</th>
            <td>{searches.length} in flight</td>
            <td>
              {hedges} hedges for {requests} requests
            </td>
          </tr>
          {searches.slice(0, searchesMax).map(({ query, attempts, since }) => (
            <tr key={query.id}>
              <th scope="row">{query.id}</th>
              <td>{query.text}</td>
              <td class="open">
                waits {formatTime(root.steadyNow - since)} for{' '}
                {attempts
                  .flatMap(
                    (shardAttempts) => shardAttempts?.map(({ leaf }) => leaf).join(' or ') ?? [],
                  )
                  .join(', ')}
              </td>
            </tr>
          ))}
          {nodes
            .filter((node) => node !== root)
            .map(({ id, up, state }) => {
              const { running, waiting } = state as SearchLeaf
              return (
                <tr key={id} class={up ? '' : 'down'}>
                  <th scope="row">{id}</th>
                  {id in probation ? (
                    <td class="bad">on probation</td>
                  ) : (
                    <td class={up ? 'good' : ''}>{up ? 'serves' : 'down'}</td>
                  )}
                  <td>{running && `${running.id}, ${Object.keys(waiting).length} waiting`}</td>
                </tr>
              )
            })}
        </tbody>
      </table>
    )
  },
} satisfies ProtocolView<SearchRoot | SearchLeaf>
