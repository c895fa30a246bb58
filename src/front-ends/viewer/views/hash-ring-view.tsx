import { useState } from 'preact/hooks'
import { RingPlacement } from '../../../protocols/consistent-hashing/placement/ring.ts'
import {
  placementOf,
  preferenceList,
} from '../../../protocols/consistent-hashing/preference-list.ts'
import type { StoreNode } from '../../../protocols/consistent-hashing/store-state.ts'
import { listInvolvedNodes } from '../../../protocols/consistent-hashing/view.ts'
import { Grid } from './shared/grid.tsx'
import type { PanelProps, ProtocolView } from './shared/protocol-view.ts'
import {
  createArcPath,
  findJoined,
  findLatestView,
  getRingPoint,
  getStoreHue,
  listKeys,
  namedKeysMax,
} from './shared/store-ring.ts'

/** The hash ring: the owner of each range and the position of each key. */
export default {
  title: 'Hash ring of the store',
  kinds: ['store-node'],
  getStatus({ view, admitted, transferred }, id) {
    // A view is a membership; it is `complete` once all members have transferred their data.
    if (view === null || !admitted || !listInvolvedNodes(view).includes(id))
      return { role: 'outside' }
    const role = view.complete ? 'member' : transferred ? 'has its data' : 'transferring'
    return { role, epoch: String(view.number), isEmphasized: !view.complete }
  },
  Panel: HashRing,
} satisfies ProtocolView<StoreNode>

/** In pixels. */
const [radius, thickness] = [112, 20]

function HashRing({ nodes }: PanelProps<StoreNode>) {
  const [selected, select] = useState<string | null>(null)
  const latest = findLatestView(nodes)
  if (latest === undefined) return <p class="empty">No view has been installed.</p>
  const { settings } = nodes[0]!.state
  const placement = placementOf(settings, latest.members)
  const keys = listKeys(nodes)
  const shown = selected ?? findJoined(latest)
  const colour = (id: string) => `var(--hue-${getStoreHue(nodes, id)})`
  const hasNames = keys.length <= namedKeysMax
  return (
    <figure class="hash-ring">
      {placement instanceof RingPlacement && (
        <svg
          viewBox="-130 -130 260 260"
          role="img"
          aria-label={`The hash ring of view ${latest.number}`}
        >
          {placement.ranges(1).map(({ from, to, nodes: [owner] }) => (
            <path
              key={from}
              d={createArcPath(
                from / placement.circumference,
                to / placement.circumference,
                radius,
              )}
              stroke={colour(owner!)}
              stroke-width={owner === shown ? 1.7 * thickness : thickness}
              fill="none"
            >
              <title>{owner}</title>
            </path>
          ))}
          {keys.map((key) => {
            const [x, y] = getRingPoint(
              placement.position(key) / placement.circumference,
              radius - thickness,
            )
            const replicas = preferenceList(settings, latest.members, key)
            const side = x < 0 ? 1 : -1
            return (
              <g key={key}>
                <title>{`${key}: ${replicas.join(' ')}`}</title>
                <circle cx={x} cy={y} r="5" fill={colour(replicas[0]!)} stroke="var(--surface)" />
                {hasNames && (
                  <text
                    class="key"
                    x={x + 8 * side}
                    y={y + 4}
                    text-anchor={side > 0 ? 'start' : 'end'}
                  >
                    {key}
                  </text>
                )}
              </g>
            )
          })}
          <text y="-6" text-anchor="middle">
            view {latest.number}
          </text>
          <text y="12" text-anchor="middle" class="muted">
            {latest.complete ? 'complete' : 'transferring data'}
          </text>
        </svg>
      )}
      <Grid titles={['Node', 'view', 'keys held']}>
        {nodes.map(({ id, up, state: { view, cells } }) => {
          const held = Object.keys(cells).sort()
          return (
            <tr key={id} class={up ? '' : 'down'}>
              <th scope="row">
                <button
                  type="button"
                  aria-pressed={id === shown}
                  title={`Highlight the ranges of ${id} on the ring`}
                  onClick={() => select(id === selected ? null : id)}
                >
                  <span class="swatch" style={{ '--colour': colour(id) }} /> {id}
                </button>
              </th>
              <td>{view === null ? '–' : `${view.number}${view.complete ? '' : ' …'}`}</td>
              <td>{hasNames ? held.join(' ') : held.length}</td>
            </tr>
          )
        })}
      </Grid>
    </figure>
  )
}
