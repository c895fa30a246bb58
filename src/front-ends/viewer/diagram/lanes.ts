import type { RecordedNode } from '../../../failures/recording/recording.ts'
import { sortBy, sumBy } from '../../../simulator/data/collections.ts'
import type { Band } from '../model/fault-bands.ts'

/** The user's ordering and hiding of lanes, by node id. */
export interface LaneArrangement {
  /** Lanes pinned to the top, in this order. */
  readonly first: readonly string[]
  readonly hidden: ReadonlySet<string>
}

/** The vertical layout of the lanes: servers first, then clients. */
export interface Lanes {
  /** Node indices from top to bottom. Nodes that never start have no lane. */
  readonly order: number[]
  /** Each lane's centre in pixels, by node index; far off screen for a node without a lane. */
  readonly y: number[]
  /** Distance between lanes in pixels. */
  readonly laneSpacing: number
  /** Space above the first lane, for the axis and cluster-wide faults. */
  readonly headroom: number
  readonly height: number
  /** The height with the lanes as close as they may be. */
  readonly heightMin: number
  readonly isShown: (node: number) => boolean
}

/** The room that a diagram needs around its lanes, in pixels. */
export interface LaneRoom {
  readonly headroom: number
  readonly bottomMargin: number
  /** The least distance between lanes. */
  readonly spacingMin: number
  /** Further room below each lane, by node index. */
  readonly below?: readonly number[]
}

/** Heights of the trace's rows above the lanes, in pixels. */
const headerHeights = { axis: 22, faults: 16, bars: 28 } as const
const spacingMax = 160
const offscreenY = -10_000

/**
 * Bands are fault intervals. In the trace, partitions and link faults get bars above the lanes.
 * @param isCompared Whether the run shares the height with another.
 */
export function getTraceRoom(bands: readonly Band[], isCompared = false): LaneRoom {
  const hasBars = bands.some(({ kind }) => kind === 'cut' || kind === 'link')
  const headroom = headerHeights.axis + headerHeights.faults + (hasBars ? headerHeights.bars : 0)
  return { headroom, bottomMargin: 12, spacingMin: isCompared ? 18 : 24 }
}

/** Spreads the lanes over the available height, but keeps them at least `spacingMin` apart. */
export function layOutLanes(
  nodes: readonly RecordedNode[],
  availableHeight: number,
  { first, hidden }: LaneArrangement,
  { headroom, bottomMargin, spacingMin, below = [] }: LaneRoom = getTraceRoom([]),
): Lanes {
  const rank = (node: number) => {
    const { id, client } = nodes[node]!
    return first.includes(id) ? first.indexOf(id) - first.length : client ? 1 : 0
  }
  const shown = nodes.flatMap(({ id, comes }, node) =>
    hidden.has(id) || comes === 'never' ? [] : node,
  )
  const order = sortBy(shown, rank)
  const sumRoomBelow = (some: readonly number[]) => sumBy(some, (node) => below[node] ?? 0)
  const fixedHeight = headroom + sumRoomBelow(order) + bottomMargin
  const laneSpacing = Math.max(
    spacingMin,
    Math.min(spacingMax, (availableHeight - fixedHeight) / Math.max(1, order.length)),
  )
  const y = nodes.map((_, node) => {
    const position = order.indexOf(node)
    if (position < 0) return offscreenY
    return headroom + laneSpacing * (position + 0.5) + sumRoomBelow(order.slice(0, position))
  })
  return {
    order,
    y,
    laneSpacing,
    headroom,
    height: fixedHeight + laneSpacing * order.length,
    heightMin: fixedHeight + spacingMin * order.length,
    isShown: (node: number) => node >= 0 && y[node]! > offscreenY,
  }
}
