// Positions the nodes of the playground, in SVG units. A partition moves each side into a column.

import { sumBy } from '../../../simulator/data/collections.ts'
import { layOutNodes, type NodePosition } from '../cluster/cluster-drawing.tsx'
import { getRingPoint } from '../views/shared/store-ring.ts'

export interface StageNode {
  readonly id: string
  /** Whether it is drawn small, apart from the servers. */
  readonly client: boolean
}

export type Link = readonly [from: string, to: string]
type Size = readonly [width: number, height: number]

interface Column {
  readonly nodes: readonly StageNode[]
  readonly left: number
  readonly width: number
}

export interface StageLayout {
  readonly positions: readonly NodePosition[]
  readonly sides: readonly Column[]
  /** The cut links that the sides do not show. */
  readonly cuts: readonly Link[]
  /** The circle around the servers, if one was requested and there are no sides. */
  readonly ring?: {
    readonly x: number
    readonly y: number
    readonly radius: number
    readonly hasNote: boolean
  }
}

const clientRowHeight = 70
/** The room below a client's centre for its name and its caption. */
const clientMarginY = 52
const clientColumnWidth = 64
/** The room above a server's centre for itself and its caption, and half a caption's width. */
const [marginY, marginX] = [72, 58]
/** The room between the centres of nodes in rows and the picture's edge. */
const rowMargin = 68
const sideTitleHeight = 20
/** The relative width of a column, by its number of servers. */
const columnWeights = [0.55, 1, 1.4, 2.2, 2.6]

/** @param ringPoints `null` without a ring; otherwise the nodes that stand on it, and where. */
export function layOutStage(
  nodes: readonly StageNode[],
  cuts: readonly Link[],
  size: Size,
  ringPoints: ReadonlyMap<string, number> | null,
  rows?: readonly (readonly string[])[],
): StageLayout {
  if (rows) return { positions: layOutRows(nodes, rows, size), sides: [], cuts }
  const [width, height] = size
  const sides = findSides(nodes, cuts)
  if (sides.length > 0) return layOutSides(nodes, sides, cuts, size)
  const isWide = width > height
  const positions = isWide
    ? layOutNodes(nodes, width, height)
    : layOutColumn({ nodes, left: 0, width }, 0, height)
  if (ringPoints === null) return { positions, sides: [], cuts }
  const servers = nodes.filter(({ client }) => !client)
  // A single client stands in the centre.
  const hasNote = nodes.length - servers.length !== 1
  const x = (width + (hasNote && isWide ? clientColumnWidth : 0)) / 2
  const y = (height - (hasNote && !isWide ? clientRowHeight : 0)) / 2
  // The names of the keys are outside the ring.
  const radius = Math.min(y - 28, width - x - marginX)
  const placed = nodes.map((node, index): NodePosition => {
    if (node.client) return hasNote ? positions[index]! : { ...positions[index]!, x, y: y - 12 }
    const point = ringPoints.get(node.id)
    const [dx, dy] =
      point === undefined
        ? getRingPoint((servers.indexOf(node) + 0.5) / servers.length, 0.54 * radius)
        : getRingPoint(point, radius)
    return {
      x: x + dx,
      y: y + dy,
      radius: radius / Math.max(point === undefined ? 7.5 : 9.5, servers.length),
      // A caption faces the centre, away from the ring and a key's walk.
      isCaptionAbove: dy >= 0,
    }
  })
  return { positions: placed, sides: [], cuts, ring: { x, y, radius, hasNote } }
}

/** Spreads the longest row over the whole width, and centres the others. */
function layOutRows(
  nodes: readonly StageNode[],
  rows: readonly (readonly string[])[],
  [width, height]: Size,
): NodePosition[] {
  const gaps = Math.max(1, ...rows.map((row) => row.length - 1))
  const spacingX = (width - 2 * rowMargin) / gaps
  const spacingY = (height - 2 * rowMargin) / Math.max(1, rows.length - 1)
  return nodes.map(({ id, client }) => {
    const index = rows.findIndex((row) => row.includes(id))
    const row = rows[index]!
    return {
      x: width / 2 + spacingX * (row.indexOf(id) - (row.length - 1) / 2),
      y: height / 2 + spacingY * (index - (rows.length - 1) / 2),
      radius: client ? 14 : Math.min(30, spacingX / 3),
      isCaptionAbove: index === 0 && rows.length > 1,
    }
  })
}

/**
 * Groups the nodes that have a cut link, so that no message passes between groups. Returns none if
 * that gives one group or covers at most half of the servers: lines then show the cuts better.
 */
export function findSides(nodes: readonly StageNode[], cuts: readonly Link[]): StageNode[][] {
  const cutKeys = new Set(cuts.map((link) => link.join('\n')))
  const isCut = (a: StageNode, b: StageNode) =>
    cutKeys.has(`${a.id}\n${b.id}`) && cutKeys.has(`${b.id}\n${a.id}`)
  const affected = nodes.filter((node) => nodes.some((other) => isCut(node, other)))
  const unassigned = new Set(affected)
  const sides: StageNode[][] = []
  for (const first of unassigned) {
    const side = new Set([first])
    for (const member of side) {
      unassigned.delete(member)
      for (const other of unassigned) if (!isCut(member, other)) side.add(other)
    }
    sides.push(nodes.filter((node) => side.has(node)))
  }
  return sides.length > 1 && 2 * countServers(affected) > countServers(nodes) ? sides : []
}

export function countServers(nodes: readonly StageNode[]): number {
  return nodes.filter(({ client }) => !client).length
}

function layOutSides(
  nodes: readonly StageNode[],
  sides: readonly StageNode[][],
  cuts: readonly Link[],
  [width, height]: Size,
): StageLayout {
  const getSide = (id: string) => sides.find((side) => side.some((node) => node.id === id))
  // Nodes that reach every side stand between the first two.
  const bridges = nodes.filter(({ id }) => !getSide(id))
  const groups = bridges.length > 0 ? sides.toSpliced(1, 0, bridges) : sides
  const getWeight = (group: readonly StageNode[]) => {
    const count = countServers(group)
    const clientsWeight = count > 0 ? columnWeights[0]! * (group.length - count) : 0
    return Math.max(clientsWeight, columnWeights[count] ?? columnWeights.at(-1)!)
  }
  const unit = width / sumBy(groups, getWeight)
  const columns = groups.map((group, index) => ({
    nodes: group,
    left: unit * sumBy(groups.slice(0, index), getWeight),
    width: unit * getWeight(group),
  }))
  const ordered = groups.flat()
  const positions = columns.flatMap((column) => layOutColumn(column, sideTitleHeight, height))
  return {
    positions: nodes.map((node) => positions[ordered.indexOf(node)]!),
    sides: columns.filter((column) => column.nodes !== bridges),
    cuts: cuts.filter(
      ([from, to]) => !getSide(from) || !getSide(to) || getSide(from) === getSide(to),
    ),
  }
}

/** Servers on an ellipse and clients in a row below; without servers, clients one above the other. */
function layOutColumn({ nodes, left, width }: Column, top: number, bottom: number): NodePosition[] {
  const servers = nodes.filter(({ client }) => !client)
  const clients = nodes.filter(({ client }) => client)
  const halfHeight = (bottom - top - (clients.length > 0 ? clientRowHeight : 0)) / 2
  const middle = left + width / 2
  return nodes.map((node) => {
    if (node.client) {
      const share = (clients.indexOf(node) + 0.5) / clients.length
      const [x, y] =
        servers.length > 0
          ? [left + width * share, bottom - clientMarginY]
          : [middle, bottom * share]
      return { x, y, radius: 13, isCaptionAbove: false }
    }
    const [dx, dy] = getRingPoint(
      servers.indexOf(node) / servers.length,
      servers.length > 1 ? 1 : 0,
    )
    return {
      x: middle + dx * Math.max(width / 4, width / 2 - marginX),
      y: top + halfHeight + dy * (halfHeight - marginY),
      radius: Math.max(11, Math.min(30, 170 / servers.length, width / 3)),
      isCaptionAbove: dy < -0.1,
    }
  })
}
