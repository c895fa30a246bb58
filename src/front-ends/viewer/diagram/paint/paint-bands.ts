import { getMinority } from '../../../../failures/diagram/fault-spans.ts'
import type { Band } from '../../model/fault-bands.ts'
import { endToX, entryToX, type Painting } from '../scene.ts'
import { getLabelOffset } from './labels.ts'

/** Layout of the partition and link bars, in pixels. */
const [barTop, barHeight, barRows] = [17, 14, 2]

/**
 * Paints bands, the intervals during which faults last: blocks on node lanes, and bars above them
 * for link faults and partitions (kind `cut`).
 */
export function paintBands(scene: Painting): void {
  const bars: Bar[] = []
  for (const { band, from, to } of listBandsInView(scene))
    if (band.kind === 'cut' || band.kind === 'link') addBar(bars, band, from, to)
  for (const bar of bars) paintBar(scene, bar)
  paintLaneBands(scene)
}

/** Paints the part of the bands that lies on the lanes. */
export function paintLaneBands(scene: Painting): void {
  for (const { band, from, to } of listBandsInView(scene))
    if (band.kind === 'cut') paintPartition(scene, band, from, to)
    else if (band.kind !== 'link')
      for (const node of band.nodes) paintBlock(scene, band, node, from, to)
}

/** Says in which state the nodes are during their bands. */
export function labelLaneBands(scene: Painting): void {
  for (const { band, from, to } of listBandsInView(scene)) {
    const { kind, label, nodes } = band
    if (kind === 'link' || kind === 'cut') continue
    const text = kind === 'down' || kind === 'paused' ? kind : label
    for (const node of nodes) {
      const y = scene.lanes.y[node]! - getLabelOffset(scene.lanes)
      scene.labels.write(text, from + 10, to - 2, y)
      // A node that is down has no role.
      if (kind === 'down') scene.labels.reserve(from, y - 1, to - from, 2)
    }
  }
}

function listBandsInView(scene: Painting) {
  return scene.run.bands.flatMap((band) => {
    const from = entryToX(scene, band.startEntry)
    const to = endToX(scene, band.endEntry)
    return to < 0 || from > scene.width ? [] : [{ band, from, to }]
  })
}

/**
 * Diagonal hatching for down, vertical stripes for paused, otherwise a frame, so that colour is not
 * needed.
 */
function paintBlock(
  { context, lanes, colours, width }: Painting,
  { kind }: Band,
  node: number,
  from: number,
  to: number,
): void {
  const height = Math.min(lanes.laneSpacing * 0.6, 22)
  const top = lanes.y[node]! - height / 2
  const left = Math.max(-4, from)
  const right = Math.min(width + 4, to)
  const isHalted = kind === 'down' || kind === 'paused'
  context.save()
  context.beginPath()
  context.rect(left, top, Math.max(1.5, right - left), height)
  context.fillStyle = colours.band
  if (isHalted) context.fill()
  context.strokeStyle = colours.muted
  context.lineWidth = 1
  context.globalAlpha = 0.45
  if (!isHalted) {
    context.setLineDash([2, 3])
    context.stroke()
  }
  context.clip()
  context.beginPath()
  const gap = kind === 'paused' ? 6 : 8
  const slant = kind === 'paused' ? 0 : height
  if (isHalted)
    for (let x = Math.floor((left - slant) / gap) * gap; x < right; x += gap) {
      context.moveTo(x, top + height)
      context.lineTo(x + slant, top)
    }
  context.stroke()
  context.restore()
}

/**
 * Draws a dashed line between adjacent lanes on different sides, and shades all but the largest
 * side.
 */
function paintPartition(
  { context, lanes, colours, width }: Painting,
  band: Band,
  from: number,
  to: number,
): void {
  const left = Math.max(0, from)
  const right = Math.min(width, to)
  const { sides = new Map() } = band
  context.fillStyle = colours.band
  for (const node of getMinority(band))
    if (lanes.isShown(node))
      context.fillRect(
        left,
        lanes.y[node]! - lanes.laneSpacing / 2,
        right - left,
        lanes.laneSpacing,
      )
  context.strokeStyle = colours.muted
  context.lineWidth = right - left < 40 ? 0.75 : 1.25
  context.setLineDash([6, 4])
  context.beginPath()
  for (const [position, node] of lanes.order.entries()) {
    const next = lanes.order[position + 1]
    const side = sides.get(node)
    const other = sides.get(next ?? -1)
    if (side === undefined || other === undefined || side === other) continue
    const y = lanes.y[node]! + lanes.laneSpacing / 2
    context.moveTo(left, y)
    context.lineTo(right, y)
  }
  context.stroke()
  context.setLineDash([])
}

/** A bar above the lanes for one or more faults. `from` and `to` are x coordinates in pixels. */
interface Bar {
  from: number
  to: number
  row: number
  readonly bands: Band[]
}

/** Puts a band in the first free row, or merges it into an existing bar. */
function addBar(bars: Bar[], band: Band, from: number, to: number): void {
  const lastInRow = Array.from({ length: barRows }, (_, row) =>
    bars.findLast((bar) => bar.row === row),
  )
  const row = lastInRow.findIndex((bar) => bar === undefined || bar.to <= from)
  // Joins the last bar if no row is free (the index is then -1), or if both would be tiny.
  const previous = lastInRow.at(row)
  if (previous !== undefined && (row < 0 || to - previous.from < 24)) {
    previous.to = Math.max(previous.to, to)
    previous.bands.push(band)
  } else bars.push({ from, to, row, bands: [band] })
}

function paintBar(
  { context, labels, colours, width }: Painting,
  { from, to, row, bands }: Bar,
): void {
  const left = Math.max(0, from)
  const right = Math.min(width, to)
  const top = barTop + row * (barHeight + 1)
  context.fillStyle = colours.band
  context.fillRect(left, top, Math.max(2, right - left - 1), barHeight)
  context.fillStyle = colours.muted
  context.fillRect(left, top, 2, barHeight)
  // Omit the duration: the bar's length shows it.
  const names = bands.map(
    ({ kind, label }) =>
      `${kind === 'cut' ? '✂ ' : ''}${label.replace(/^partition /, '').replace(/ for [\d.]+ \S+$/, '')}`,
  )
  const texts = [names.join('; '), `${bands.length > 1 ? bands.length : ''}✂`]
  const y = top + barHeight / 2 + 0.5
  texts.some((text) =>
    labels.write(text, left + 6, right - 4, y, { colour: colours.ink, hasBackground: false }),
  )
}
