import type { RecordedNode } from '../../../../failures/recording/recording.ts'
import { formatCount } from '../../../../simulator/kernel/number-format.ts'
import type { Fold } from '../../model/folds.ts'
import { getOpacity, type Painting, positionToX, type Scene } from '../scene.ts'
import { getFont, labelHeight } from './labels.ts'

/** In pixels. */
const [maxHeight, minWidth] = [16, 4]

export interface FoldBox {
  readonly fold: Fold
  readonly left: number
  readonly width: number
  readonly height: number
  readonly top: number
}

/** The boxes of the visible folds, from left to right on each lane. */
export function layOutFolds(scene: Scene): FoldBox[] {
  const height = Math.max(4, Math.min(maxHeight, scene.lanes.laneSpacing - 22))
  return scene.folding.folds.flatMap((fold) => {
    const left = positionToX(scene, fold.start) - 2
    const width = Math.max(minWidth, positionToX(scene, fold.end) + 2 - left)
    if (left > scene.width || left + width < 0) return []
    return [{ fold, left, width, height, top: scene.lanes.y[fold.from]! + 8 }]
  })
}

/**
 * Paints each group of repeated messages as one labelled box. Clicking or zooming in expands it.
 */
export function paintFolds(scene: Painting): void {
  const { context, colours, width: sceneWidth, run } = scene
  context.font = getFont()
  context.textAlign = 'left'
  for (const { fold, left, top, width, height } of layOutFolds(scene)) {
    const isLost = fold.lost === fold.flights.length
    const colour = isLost ? colours.bad : scene.getColour(fold.typical)
    const alpha =
      scene.cone === null ? 1 : Math.max(...fold.flights.map(({ end }) => getOpacity(scene, end)))
    if (alpha === 0) continue
    context.beginPath()
    context.roundRect(left, top, width, height, Math.min(4, height / 2, width / 2))
    context.globalAlpha = alpha
    context.fillStyle = colours.surface
    context.fill()
    context.fillStyle = colour
    context.globalAlpha = alpha * (width < 12 ? 0.5 : 0.16)
    context.fill()
    context.globalAlpha = alpha
    context.strokeStyle = colour
    context.lineWidth = 1
    context.setLineDash(isLost ? [4, 3] : [])
    context.stroke()
    context.setLineDash([])
    if (height < labelHeight) continue
    const from = Math.max(4, left + 5)
    const availableWidth = Math.min(sceneWidth, left + width) - from - 4
    const text = listFoldLabels(fold, run.recording.nodes).find(
      (label) => context.measureText(label).width <= availableWidth,
    )
    if (text === undefined) continue
    context.fillStyle = isLost ? colours.bad : colours.ink
    context.fillText(text, from, top + height / 2 + 0.5)
  }
  context.globalAlpha = 1
}

/** Candidate labels for a fold, longest first. */
export function listFoldLabels(
  { types, to, flights, lost }: Fold,
  nodes: readonly RecordedNode[],
): string[] {
  const total = flights.length
  const counts = types.map(([type, count]) => `${formatCount(count)} ${type}`)
  const isLost = lost === total
  const sign = isLost ? '✕ ' : ''
  const end = isLost ? ' lost' : lost > 0 ? `, ${formatCount(lost)} lost` : ''
  const recipients = ` → ${to.map((node) => nodes[node]!.id).join(' ')}`
  const long = counts.join(', ')
  const number = formatCount(total)
  const short = counts.length === 1 ? long : `${number} messages`
  return [
    long + end + recipients,
    long + end,
    short + end + recipients,
    short + end,
    number + end,
    number,
  ].map((label) => sign + label)
}
