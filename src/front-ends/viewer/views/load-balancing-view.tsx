import type { Backend } from '../../../catalogue/systems/load-balancing/backend.ts'
import type { Autoscaler } from '../../../catalogue/systems/load-balancing/capacity/autoscaler.ts'
import type { Balancer } from '../../../catalogue/systems/load-balancing/state.ts'
import { Grid } from './shared/grid.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridCell, type GridRow, StateGrid, StateRow } from './shared/state-grid.tsx'

/**
 * Load balancing: each balancer's view of its servers, beside their actual load. The style `open`
 * marks a cell as pending.
 */
export default {
  title: 'Balancers and their servers',
  kinds: ['balancer', 'backend', 'autoscaler'],
  getStatus: (state) => ({ role: getRole(state) }),
  Panel({ nodes }) {
    const filterByKind = (kind: string) => nodes.filter((node) => node.kind === kind)
    const fleet = new Map(
      filterByKind('autoscaler').flatMap(({ state }) =>
        Object.entries((state as Autoscaler).fleet),
      ),
    )
    const backends = filterByKind('backend').filter(({ id }) => fleet.get(id) !== 'spare')
    const rows = backends.map(({ id, up, state }): GridRow => {
      const { running, waiting } = state as Backend
      const load = waiting >= 10 ? 'bad' : waiting > 0 ? 'open' : ''
      return { id, up, cells: [fleet.get(id) ?? (up ? 'up' : 'down'), running, [waiting, load]] }
    })
    return (
      <>
        <StateGrid
          headings={['server', 'is', 'running', 'waiting']}
          rows={rows}
          maxRows={Infinity}
        />
        {filterByKind('balancer').map(
          ({ id, up, state }) => up && <UpstreamTable key={id} id={id} state={state as Balancer} />,
        )}
      </>
    )
  },
} satisfies ProtocolView<Balancer | Backend | Autoscaler>

function getRole(state: Balancer | Backend | Autoscaler): string {
  if ('fleet' in state) return `${state.size} servers`
  if ('service' in state) return state.waiting >= 10 ? 'backlog' : state.service
  if (state.breaker.phase !== 'closed') return `breaker ${state.breaker.phase}`
  return state.rotation?.isPanic ? 'panic' : state.promised.policy
}

function UpstreamTable({ id, state }: { id: string; state: Balancer }) {
  const { servers, upstreams, retries, tokens, promised } = state
  return (
    <Grid titles={[id, getRole(state), 'in flight', 'served', 'failed']}>
      {servers
        .filter((server) => server in upstreams)
        .map((server) => {
          const { isHealthy, isEjected, inFlight, succeeded, failed } = upstreams[server]!
          const health: GridCell = isEjected
            ? ['ejected', 'bad']
            : isHealthy
              ? ['usable', 'good']
              : ['unhealthy', 'bad']
          return <StateRow key={server} id={server} cells={[health, inFlight, succeeded, failed]} />
        })}
      <tr>
        <th scope="row">retries</th>
        <td colSpan={4}>
          {retries}
          {promised.budget &&
            `, with ${tokens / 1_000_000} of ${promised.budget.tokens} tokens left`}
        </td>
      </tr>
    </Grid>
  )
}
