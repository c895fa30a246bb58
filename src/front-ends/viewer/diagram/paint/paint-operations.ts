import { sortBy } from '../../../../simulator/data/collections.ts'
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

/**
 * Paints client operations as bars from invocation to return, open-ended if they never return.
 * @returns a callback that labels the cited operations, or the others
 */
export function paintOperations(scene: Painting): (areCited: boolean) => void {
  const { context, labels, lanes, colours, width } = scene
  const height = Math.min(12, lanes.laneSpacing * 0.4)
  const groups = groupOperations(scene).filter(
    ({ node, left, right }) => right >= 0 && left <= width && lanes.isShown(node),
  )
  const getTop = ({ node }: Group) => lanes.y[node]! - height / 2
  // The bars of concurrent operations overlap, so a cited one is painted last.
  for (const group of sortBy(groups, (each) => Number(isCited(each)))) {
    context.globalAlpha = getGroupOpacity(scene, group)
    paintOperationBar(scene, group, getTop(group), height)
  }
  context.globalAlpha = 1
  const cited = groups.filter(isCited)
  return (areCited) => {
    for (const group of groups) {
      if (isCited(group) !== areCited || getGroupOpacity(scene, group) < 1) continue
      // Above the bar of a cited operation, a label would read as its own.
      const isCovered = cited.some(
        ({ node, left, right }) => node === group.node && left < group.right && right > group.left,
      )
      if (isCovered && !areCited) continue
      // The label of a cited operation may go on as far as its lane is free.
      const next = groups.find(({ node, left }) => node === group.node && left > group.left)
      const from = Math.max(4, group.left + 2)
      const to = Math.max(group.right + 16, areCited ? (next?.left ?? width) : 0)
      listOperationLabels(group.operations).some((text) =>
        labels.write(text, from, to, getTop(group) - 8, { colour: colours.ink }),
      )
    }
  }
}

/** A cited operation is red and bold, and one without a result is dashed. */
export function paintOperationBar(
  { context, colours }: Painting,
  group: Pick<Group, 'operations' | 'left' | 'right'>,
  top: number,
  height: number,
): void {
  const { operations, left, right } = group
  const isOk = operations.every(({ operation }) => operation.outcome === 'ok')
  const isFailed = operations.some(({ operation }) => operation.outcome === 'failed')
  context.fillStyle = colours.surface
  context.strokeStyle = isFailed || isCited(group) ? colours.bad : colours.muted
  context.lineWidth = isCited(group) ? 2.5 : 1.25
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
}

function isCited({ operations }: Pick<Group, 'operations'>): boolean {
  return operations.some((shown) => shown.isCited)
}

function getGroupOpacity(scene: Scene, { operations }: Group): number {
  if (scene.cone === null) return 1
  const entries = operations.flatMap(({ invoked, returned }) => [invoked, returned])
  return Math.max(...entries.map((entry) => getOpacity(scene, entry)))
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
    return {
      node: shown.node,
      operations: [shown],
      left,
      right,
      isShort: right - left < minWidth && !shown.isCited,
    }
  }
}

/** Candidate labels, longest first. */
export function listOperationLabels(operations: readonly ShownOperation[]): string[] {
  if (operations.length === 1) {
    const [{ operation, isCited }] = operations as [ShownOperation]
    const text = `${isCited ? '✗ ' : ''}${describeOperation(operation)}`
    const request = text.replace(/ → .*/, '')
    // The result of a cited operation is what the failure is about.
    return isCited ? [text, text.replace(/^(✗ \S+) .*?→/, '$1 →'), '✗'] : [text, request]
  }
  const unsuccessful = operations.filter(({ operation }) => operation.outcome !== 'ok').length
  const total = `${operations.length} operations`
  return [
    ...(unsuccessful === 0 ? [] : [`${total}, ${unsuccessful} unsuccessful`]),
    total,
    String(operations.length),
  ]
}
