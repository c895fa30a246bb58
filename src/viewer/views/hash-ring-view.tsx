import { useState } from 'preact/hooks'
import { RingPlacement } from '../../protocols/consistent-hashing/placement/ring.ts'
import { placementOf, preferenceList } from '../../protocols/consistent-hashing/preference-list.ts'
import type { StoreNode } from '../../protocols/consistent-hashing/store-state.ts'
import type { View } from '../../protocols/consistent-hashing/view.ts'
import type { NodeStatus } from '../model/lane-marks.ts'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'

/** The hash ring: the owner of each range and the position of each key. */
export default {
  title: 'Hash ring of the store',
  kinds: ['store-node'],
  getStatus(state): NodeStatus | null {
    // A view is a membership; it is `complete` once all members have transferred their data.
    const { view, admitted, transferred } = state as StoreNode
    if (view === null || !admitted) return { role: 'outside', epoch: '', isEmphasized: false }
    const role = view.complete ? 'member' : transferred ? 'has its data' : 'hands over'
    return { role, epoch: String(view.number), isEmphasized: !view.complete }
  },
  Panel: HashRing,
} satisfies ProtocolView

/** In pixels. */
const [centre, radius, thickness] = [130, 100, 16]

function HashRing({ nodes }: { nodes: readonly ViewedNode[] }) {
  const [selected, select] = useState<string | null>(null)
  const states = nodes.map(({ state }) => state as StoreNode)
  const latest = states.reduce<View | null>(
    (best, { view }) =>
      view !== null && (best === null || view.number > best.number) ? view : best,
    null,
  )
  if (latest === null) return <p class="empty">No view has been installed.</p>
  const { settings } = states[0]!
  const placement = placementOf(settings, latest.members)
  const keys = [...new Set(states.flatMap(({ cells }) => Object.keys(cells)))].sort()
  const shown = selected ?? latest.members[0]?.id
  const colour = (id: string) => (id === shown ? 'var(--accent)' : 'var(--line)')
  return (
    <figure class="hash-ring">
      {placement instanceof RingPlacement && (
        <svg viewBox="0 0 260 260" role="img" aria-label={`The hash ring of view ${latest.number}`}>
          {placement.ranges(1).map(({ from, to, nodes: [owner] }) => (
            <path
              key={from}
              d={createArcPath(from / placement.circumference, to / placement.circumference)}
              stroke={colour(owner!)}
              stroke-width={thickness}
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
            const owner = preferenceList(settings, latest.members, key)[0]!
            return (
              <circle
                key={key}
                cx={x}
                cy={y}
                r="4"
                fill={owner === shown ? 'var(--accent)' : 'var(--muted)'}
                stroke="var(--surface)"
              >
                <title>{`${key}: ${preferenceList(settings, latest.members, key).join(' ')}`}</title>
              </circle>
            )
          })}
          <text x={centre} y={centre - 6} text-anchor="middle">
            view {latest.number}
          </text>
          <text x={centre} y={centre + 12} text-anchor="middle" class="muted">
            {latest.complete ? 'complete' : 'transferring data'}
          </text>
          <text x={centre} y={centre + 30} text-anchor="middle" class="muted">
            blue: {shown}
          </text>
        </svg>
      )}
      <table class="grid">
        <thead>
          <tr>
            <th scope="col">Node</th>
            <th scope="col">view</th>
            <th scope="col">keys held</th>
            <th scope="col">primary for</th>
          </tr>
        </thead>
        <tbody>
          {nodes.map(({ id, up }, index) => {
            const { view, cells } = states[index]!
            const primaryKeys = keys.filter(
              (key) => preferenceList(settings, latest.members, key)[0] === id,
            )
            return (
              <tr key={id} class={up ? '' : 'down'}>
                <th scope="row">
                  <button
                    type="button"
                    aria-pressed={id === shown}
                    title={`Show the ranges of ${id} on the ring`}
                    onClick={() => select(id)}
                  >
                    {id}
                  </button>
                </th>
                <td>{view === null ? '–' : `${view.number}${view.complete ? '' : ' …'}`}</td>
                <td>{Object.keys(cells).length}</td>
                <td>{primaryKeys.length}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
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
