// A store's hash ring: the ranges, the nodes' points, the keys, and the walk of the newest key.

import type { JSX } from 'preact'
import { RingPlacement } from '../../../../protocols/consistent-hashing/placement/ring.ts'
import {
  placementOf,
  preferenceList,
} from '../../../../protocols/consistent-hashing/preference-list.ts'
import type { StoreNode } from '../../../../protocols/consistent-hashing/store-state.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import type { ViewedNode } from '../../views/shared/protocol-view.ts'
import {
  createArcPath,
  findJoined,
  findLatestView,
  getRingPoint,
  listKeys,
  namedKeysMax,
} from '../../views/shared/store-ring.ts'
import type { RingProps } from './protocol-drawing.ts'

/** In SVG units. */
const [thickness, labelHeight, keyWidth, nameWidth, walkInset] = [7, 15, 52, 20, 23]
/** More points are not marked. */
const markedPointsMax = 64
/** Nodes whose points are closer than this part of the ring would cover each other. */
const pointGapMin = 0.04

/** `fraction` runs from 0 to 1, clockwise from the top. */
interface Mark {
  readonly name: string
  readonly fraction: number
}

function readRing(nodes: readonly ViewedNode[]) {
  const listKind = (name: string) =>
    nodes.filter(({ kind }) => kind === name) as ViewedNode<StoreNode>[]
  const stores = listKind('store-node')
  const { settings } = stores[0]!.state
  // At first, only the membership service has a view.
  const view = findLatestView(stores) ?? findLatestView(listKind('membership-service'))
  const placement = view && placementOf(settings, view.members)
  return { stores, settings, view, ring: placement instanceof RingPlacement ? placement : null }
}

function getPoint(ring: RingPlacement, index: number): Mark {
  const fraction = ring.positionOf(index) / ring.circumference
  return { name: ring.nodes[ring.ownerOf(index)]!, fraction }
}

function listPoints(ring: RingPlacement): Mark[] {
  const length = ring.virtualNodeCount > markedPointsMax ? 0 : ring.virtualNodeCount
  return Array.from({ length }, (_, index) => getPoint(ring, index))
}

/** If each node has one point, and there is room, the node itself marks it. */
export function placeOnRing(nodes: readonly ViewedNode[]): Map<string, number> {
  const { ring } = readRing(nodes)
  const points = ring && ring.virtualNodeCount === ring.nodes.length ? listPoints(ring) : []
  const hasRoom = points.every(
    ({ fraction }, index) =>
      (points[index + 1]?.fraction ?? points[0]!.fraction + 1) - fraction > pointGapMin,
  )
  return new Map(hasRoom ? points.map(({ name, fraction }) => [name, fraction]) : [])
}

export function Ring({ nodes, radius, getHue, hasNote }: RingProps): JSX.Element {
  const { stores, settings, view, ring } = readRing(nodes)
  if (!view || !ring)
    return (
      <g class="ring">
        <circle r={radius} fill="none" stroke="var(--band)" stroke-width={thickness} />
        <text class="note">{view ? 'no ring is used' : 'no view yet'}</text>
      </g>
    )
  const { circumference } = ring
  const joined = findJoined(view)
  const keys = listKeys(stores).map((name) => ({
    name,
    fraction: ring.position(name) / circumference,
  }))
  const newest = findNewestKey(stores)
  return (
    <g class="ring">
      {ring.ranges(1).map(({ from, to, nodes: [owner] }) => (
        <path
          key={from}
          d={createArcPath(from / circumference, to / circumference, radius)}
          stroke={`var(--hue-${getHue(owner!)})`}
          stroke-width={owner === joined ? 2 * thickness : thickness}
          stroke-opacity="0.55"
          fill="none"
        >
          <title>{owner}</title>
        </path>
      ))}
      {listPoints(ring).map(({ name, fraction }, index) => (
        <line
          key={index}
          class="ring-point"
          y1={-radius - thickness}
          y2={-radius + 1.5 * thickness}
          transform={`rotate(${360 * fraction})`}
          stroke={`var(--hue-${getHue(name)})`}
        />
      ))}
      {newest !== undefined && (
        <Walk
          ring={ring}
          start={ring.position(newest)}
          replicas={preferenceList(settings, view.members, newest)}
          radius={radius - walkInset}
          hasNames={placeOnRing(nodes).size === 0}
        />
      )}
      {layOutLabels(keys, radius + 2.7 * thickness, keyWidth).map(({ name, fraction, x, y }) => {
        const [cx, cy] = getRingPoint(fraction, radius)
        return (
          <g key={name} class={`ring-key ${name === newest ? 'newest' : ''}`}>
            <circle cx={cx} cy={cy} r="4" />
            {keys.length <= namedKeysMax && (
              <text x={x} y={y + 4} text-anchor={x < 0 ? 'end' : 'start'}>
                {name}
              </text>
            )}
          </g>
        )
      })}
      {hasNote && (
        <>
          <text class="note">view {view.number}</text>
          <text class="note" y={labelHeight}>
            {view.complete ? 'complete' : 'transferring'}
          </text>
        </>
      )}
    </g>
  )
}

function findNewestKey(stores: readonly ViewedNode<StoreNode>[]): string | undefined {
  const cells = stores.flatMap(({ state }) => Object.entries(state.cells))
  return sortBy(cells, ([, { counter }]) => counter).at(-1)?.[0]
}

interface WalkProps {
  readonly ring: RingPlacement
  /** The key's position. */
  readonly start: number
  readonly replicas: readonly string[]
  readonly radius: number
  readonly hasNames: boolean
}

/** An arrow from a key to the point of its last replica, which names the points that count. */
function Walk({ ring, start, replicas, radius, hasNames }: WalkProps) {
  const from = start / ring.circumference
  let index = ring.successor(start)
  const stops = replicas.map((replica) => {
    while (getPoint(ring, index).name !== replica) index++
    const { name, fraction } = getPoint(ring, index++)
    return { name, fraction: fraction < from ? fraction + 1 : fraction }
  })
  const to = stops.at(-1)?.fraction ?? from
  return (
    <g class="ring-walk">
      <path d={`M${getRingPoint(from, radius + walkInset)} L${getRingPoint(from, radius)}`} />
      <path d={createArcPath(from, to, radius)} />
      <path d="M-7 -4 L0 0 L-7 4" transform={`rotate(${360 * to}) translate(0 ${-radius})`} />
      {hasNames &&
        layOutLabels(stops, radius - labelHeight, nameWidth).map(({ name, x, y }, stop) => (
          <text key={stop} x={x} y={y + 4}>
            {name}
          </text>
        ))}
    </g>
  )
}

/** Places each name at its mark, and further clockwise if it would cover the previous one. */
function layOutLabels(marks: readonly Mark[], radius: number, width: number) {
  let previous = { along: 0, x: Infinity, y: Infinity }
  return sortBy(marks, ({ fraction }) => fraction).map((mark) => {
    for (let along = Math.max(mark.fraction, previous.along); ; along += 1 / 360) {
      const [x, y] = getRingPoint(along, radius)
      if (Math.abs(x - previous.x) < width && Math.abs(y - previous.y) < labelHeight) continue
      previous = { along, x, y }
      return { ...mark, x, y }
    }
  })
}
