import { describeOperation, type ShownOperation } from '../../model/operations.ts'
import { entryToX, getOpacity, type Painting, type Scene, timeToX } from '../scene.ts'

/** Operations narrower than `minWidth` and closer than `minGap` pixels merge into one bar. */
const [minWidth, minGap, minGroupSize] = [20, 12, 4]

/** Consecutive operations of one client. */
interface Group {
  readonly node: number
  readonly operations: ShownOperation[]
  /** In pixels. */
  readonly left: number
  right: number
  readonly isShort: boolean
}

/** Paints client operations as bars from invocation to return, open-ended if they never return. */
export function paintOperations(scene: Painting): void {
  const { context, labels, lanes, colours, width, cone } = scene
  const height = Math.min(12, lanes.laneSpacing * 0.4)
  for (const { node, operations, left, right } of groupOperations(scene)) {
    if (right < 0 || left > width || !lanes.isShown(node)) continue
    const alpha =
      cone === null
        ? 1
        : Math.max(
            ...operations.map((shown) =>
              Math.max(getOpacity(scene, shown.invoked), getOpacity(scene, shown.returned)),
            ),
          )
    const y = lanes.y[node]!
    const top = y - height / 2
    const isOk = operations.every(({ operation }) => operation.outcome === 'ok')
    const isFailed = operations.some(({ operation }) => operation.outcome === 'failed')
    context.globalAlpha = alpha
    context.fillStyle = colours.surface
    context.strokeStyle = isFailed ? colours.bad : colours.muted
    context.lineWidth = 1.25
    context.setLineDash(isOk ? [] : [3, 3])
    context.beginPath()
    if (operations.at(-1)!.returned >= 0)
      context.roundRect(left, top, right - left, height, height / 2)
    else {
      context.moveTo(right, top)
      context.lineTo(left, top)
      context.lineTo(left, top + height)
      context.lineTo(right, top + height)
    }
    context.fill()
    context.stroke()
    context.setLineDash([])
    if (alpha < 1) continue
    for (const text of listLabels(operations))
      if (
        labels.write(text, Math.max(4, left + 2), Math.min(width, right + 16), top - 8, colours.ink)
      )
        break
  }
  context.globalAlpha = 1
}

function groupOperations(scene: Scene): Group[] {
  const groups: Group[] = []
  const last = new Map<number, Group>()
  for (const shown of scene.run.operations) {
    const group = toSingleGroup(shown)
    const { node, left, right, isShort } = group
    const previous = last.get(node)
    if (previous?.isShort && isShort && left - previous.right < minGap) {
      previous.operations.push(shown)
      previous.right = right
      continue
    }
    last.set(node, group)
    groups.push(group)
  }
  return groups.flatMap((group) =>
    group.operations.length < minGroupSize ? group.operations.map(toSingleGroup) : [group],
  )

  function toSingleGroup(shown: ShownOperation): Group {
    const left = entryToX(scene, shown.invoked)
    const end = shown.returned < 0 ? timeToX(scene, shown.to) : entryToX(scene, shown.returned)
    const right = Math.max(left + 2, end)
    return { node: shown.node, operations: [shown], left, right, isShort: right - left < minWidth }
  }
}

/** Candidate labels, longest first. */
function listLabels(operations: readonly ShownOperation[]): string[] {
  if (operations.length === 1) {
    const text = describeOperation(operations[0]!.operation)
    return [text, text.replace(/ → .*/, '')]
  }
  const unsuccessful = operations.filter(({ operation }) => operation.outcome !== 'ok').length
  const total = `${operations.length} operations`
  return [
    ...(unsuccessful === 0 ? [] : [`${total}, ${unsuccessful} unsuccessful`]),
    total,
    String(operations.length),
  ]
}
