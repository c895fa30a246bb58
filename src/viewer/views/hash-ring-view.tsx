import { useState } from 'preact/hooks'
import { RingPlacement } from '../../protocols/consistent-hashing/placement/ring.ts'
import { placementOf, preferenceList } from '../../protocols/consistent-hashing/preference-list.ts'
import type { StoreNode } from '../../protocols/consistent-hashing/store-state.ts'
import { isMember, listInvolvedNodes } from '../../protocols/consistent-hashing/view.ts'
import { hueCount } from '../model/hues.ts'
import { Grid } from './shared/grid.tsx'
import type { PanelProps, ProtocolView } from './shared/protocol-view.ts'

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
const [centre, radius, thickness] = [130, 112, 20]
/** More keys are only counted. */
const namedKeysMax = 8

function HashRing({ nodes }: PanelProps<StoreNode>) {
  const [selected, select] = useState<string | null>(null)
  const states = nodes.map(({ state }) => state)
  const [latest] = states.flatMap(({ view }) => view ?? []).sort((a, b) => b.number - a.number)
  if (latest === undefined) return <p class="empty">No view has been installed.</p>
  const { settings } = states[0]!
  const placement = placementOf(settings, latest.members)
  const keys = [...new Set(states.flatMap(({ cells }) => Object.keys(cells)))].sort()
  const joined = latest.members.find(({ id }) => !isMember(latest.base, id))
  const shown = selected ?? (latest.base.length > 0 && joined ? joined.id : null)
  const colour = (id: string) =>
    `var(--hue-${(nodes.findIndex((node) => node.id === id) % hueCount) + 1})`
  const hasNames = keys.length <= namedKeysMax
  return (
    <figure class="hash-ring">
      {placement instanceof RingPlacement && (
        <svg viewBox="0 0 260 260" role="img" aria-label={`The hash ring of view ${latest.number}`}>
          {placement.ranges(1).map(({ from, to, nodes: [owner] }) => (
            <path
              key={from}
              d={createArcPath(from / placement.circumference, to / placement.circumference)}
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
            const side = x < centre ? 1 : -1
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
          <text x={centre} y={centre - 6} text-anchor="middle">
            view {latest.number}
          </text>
          <text x={centre} y={centre + 12} text-anchor="middle" class="muted">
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

/** `fraction` runs clockwise from the top. */
function getRingPoint(fraction: number, distance: number): [x: number, y: number] {
  const angle = fraction * 2 * Math.PI - Math.PI / 2
  return [centre + distance * Math.cos(angle), centre + distance * Math.sin(angle)]
}

function createArcPath(from: number, to: number): string {
  const end = Math.min(to, from + 0.999)
  const [x0, y0] = getRingPoint(from, radius)
  const [x1, y1] = getRingPoint(end, radius)
  return `M${x0} ${y0} A${radius} ${radius} 0 ${end - from > 0.5 ? 1 : 0} 1 ${x1} ${y1}`
}
