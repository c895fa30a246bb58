import { describeFault } from '../../../../simulator/faults/describe.ts'
import type { Fault } from '../../../../simulator/faults/fault.ts'
import { affectsOnlyMessages } from '../../../../simulator/faults/traits.ts'
import { entriesInView, entryToX, getOpacity, type Painting } from '../scene.ts'
import { landmarkKinds, paintMark, traceCross } from './paint-events.ts'

/** Markers closer than this many pixels are merged. */
const minGap = 13

/** Events that are drawn as one marker. An entry is an index into the run's event log. */
interface Group {
  /** The x coordinates of the first and last entry. */
  readonly from: number
  to: number
  readonly entries: number[]
}

/**
 * Paints landmarks: crashes, boots, faults and violations. Adjacent ones merge into one marker with
 * a count.
 */
export function paintLandmarks(scene: Painting): void {
  const { context } = scene
  const { timeline, recording } = scene.run
  const faults: Group[] = []
  const lifecycleGroups: Group[][] = recording.nodes.map(() => [])
  const violations: number[] = []
  for (const entry of entriesInView(scene)) {
    const kind = timeline.kind(entry)
    if (!landmarkKinds.has(kind) || getOpacity(scene, entry) === 0) continue
    const node = timeline.entryNodes[entry]!
    if (kind === 'violation') violations.push(entry)
    else if (kind === 'fault') addToGroups(faults, entry, entryToX(scene, entry))
    else if (scene.lanes.isShown(node))
      addToGroups(lifecycleGroups[node]!, entry, entryToX(scene, entry))
  }
  for (const [index, group] of faults.entries())
    paintFaults(scene, group, faults[index + 1]?.from ?? scene.width)
  for (const [node, groups] of lifecycleGroups.entries())
    for (const group of groups) paintLifecycle(scene, group, scene.lanes.y[node]!)
  context.globalAlpha = 1
  for (const entry of violations)
    paintViolation(scene, entryToX(scene, entry), timeline.entryNodes[entry]!)
}

function addToGroups(groups: Group[], entry: number, x: number): void {
  const last = groups.at(-1)
  if (last && x - last.to < minGap) {
    last.to = x
    last.entries.push(entry)
  } else groups.push({ from: x, to: x, entries: [entry] })
}

/**
 * Paints a node's crashes and boots. More than two are shown as the first, the last and a count.
 */
function paintLifecycle(scene: Painting, { from, to, entries }: Group, y: number): void {
  const { context, labels } = scene
  const { timeline } = scene.run
  context.globalAlpha = Math.max(...entries.map((entry) => getOpacity(scene, entry)))
  const crashes = entries.filter((entry) => timeline.kind(entry) === 'crash').length
  const shown = entries.length <= 2 ? entries : [entries[0]!, entries.at(-1)!]
  // Paint in reverse, so that a boot does not cover the crash before it.
  for (const entry of shown.toReversed())
    paintMark(scene, timeline.kind(entry), entryToX(scene, entry), y)
  labels.reserve(from - 7, y - 7, to - from + 14, 14)
  if (crashes > 1)
    labels.write(`${crashes} crashes`, from - 4, to + 90, y - 14, { colour: scene.colours.bad })
}

/** Paints a wedge above the lanes for each fault, labelled if there is room. */
function paintFaults(scene: Painting, { from, to, entries }: Group, nextX: number): void {
  const { context, labels, colours, run, lanes } = scene
  const faultsY = lanes.headroom - 11
  const faults = entries.map((entry) => run.timeline.detail(entry) as Fault)
  context.globalAlpha = 1
  context.fillStyle = colours.ink
  for (const x of new Set([from, to])) {
    context.beginPath()
    context.moveTo(x - 4, faultsY - 3)
    context.lineTo(x + 4, faultsY - 3)
    context.lineTo(x, faultsY + 4)
    context.fill()
  }
  if (to - from > 70) {
    context.fillRect(from, faultsY - 3, to - from, 1)
    labels.write(`${faults.length} faults`, from + 7, to - 7, faultsY + 5)
  } else {
    // Faults with a duration are labelled on their bars.
    const names = faults
      .filter((fault) => !affectsOnlyMessages(fault))
      .map((fault) => describeFault(fault).replace(/ for [^:]*$/, ''))
    const counts = faults.length > 1 ? [`${faults.length} faults`, String(faults.length)] : []
    for (const text of [names.join(', '), ...counts])
      if (labels.write(text, to + 7, nextX - 8, faultsY)) break
  }
  for (const [index, fault] of faults.entries())
    if (fault.type === 'clockJump') {
      const node = run.recording.nodes.findIndex(({ id }) => id === fault.node)
      paintClock(scene, entryToX(scene, entries[index]!), lanes.y[node]!, fault.by < 0)
    }
}

/** Paints the icon of a clock jump. */
function paintClock(
  { context, colours }: Painting,
  x: number,
  y: number,
  isBackward: boolean,
): void {
  context.strokeStyle = colours.ink
  context.lineWidth = 1.5
  context.beginPath()
  context.arc(x, y, 7, 0, 2 * Math.PI)
  context.fillStyle = colours.surface
  context.fill()
  context.moveTo(x, y - 4)
  context.lineTo(x, y)
  context.lineTo(x + (isBackward ? -4 : 4), y)
  context.stroke()
}

function paintViolation(
  { context, labels, lanes, colours }: Painting,
  x: number,
  node: number,
): void {
  context.strokeStyle = colours.bad
  context.lineWidth = 1.5
  context.beginPath()
  context.moveTo(x, 16)
  context.lineTo(x, lanes.height)
  context.stroke()
  if (node < 0) return
  const y = lanes.y[node]!
  labels.reserve(x - 7, y - 7, 14, 14)
  context.beginPath()
  context.arc(x, y, 10, 0, 2 * Math.PI)
  context.fillStyle = colours.surface
  context.fill()
  context.stroke()
  context.lineWidth = 3
  context.beginPath()
  traceCross(context, x, y, 4.5)
  context.stroke()
}
