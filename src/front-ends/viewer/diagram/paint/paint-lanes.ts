import { getEpochHue } from '../../model/hues.ts'
import type { LaneMark } from '../../model/lane-marks.ts'
import { endToX, entryToX, type Painting, positionToX, type Scene } from '../scene.ts'
import { getLabelOffset, type LabelStyle, measureText } from './labels.ts'

/** Paints each node's line, coloured by term and thicker while the node is leader. */
export function paintLanes(scene: Painting): void {
  const { context, run, lanes, colours, width, axis } = scene
  const start = Math.max(0, positionToX(scene, 0))
  const end = Math.min(width, positionToX(scene, axis.end))
  for (const node of lanes.order) {
    const y = lanes.y[node]!
    context.strokeStyle = colours.lane
    context.lineWidth = run.recording.nodes[node]!.client ? 1 : 2
    context.beginPath()
    context.moveTo(start, y)
    context.lineTo(end, y)
    context.stroke()
    for (const { mark, from, to } of listRoleSegments(scene, node)) {
      context.globalAlpha = mark.isEmphasized
        ? 0.95
        : mark.epoch === '' && mark.colour === undefined
          ? 0.2
          : 0.45
      context.fillStyle = colours.hues[mark.colour ?? getEpochHue(mark.epoch)]!
      const thickness = mark.isEmphasized ? 8 : 4
      context.fillRect(from, y - thickness / 2, to - from, thickness)
      context.globalAlpha = 1
    }
  }
}

/** A leader is named again after this many pixels, so that rivals are seen together. */
const repetitionSpacing = 320

/** A role that a node takes as the run ends is drawn this long, in pixels. */
export const finalRoleLength = 24

/** Returns the possible labels of a role, longest first, and their style. */
export function formatRole(
  { role, epoch, epochName, isEmphasized }: LaneMark,
  { colours }: Pick<Scene, 'colours'>,
): { texts: string[]; style: LabelStyle } {
  const named = epochName ? [`${role}, ${epochName} ${epoch}`] : []
  return {
    texts: epoch === '' ? [role] : [...named, `${role} · ${epoch}`],
    style: isEmphasized ? { colour: colours.ink, isBold: true } : {},
  }
}

/** Labels the lanes with some of their roles. */
export function labelRoles(scene: Painting, isIncluded: (mark: LaneMark) => boolean): void {
  const { labels, lanes } = scene
  for (const node of lanes.order)
    for (const { mark, from, to, isFinal } of listRoleSegments(scene, node)) {
      if (!isIncluded(mark)) continue
      const { texts, style } = formatRole(mark, scene)
      const y = lanes.y[node]! - getLabelOffset(lanes)
      // The label of a short role may extend beyond it, but never suggests an earlier start.
      const reach = (text: string) =>
        mark.isEmphasized || isFinal ? Math.max(to, from + 8 + measureText(text, style)) : to
      texts.some((text) => labels.write(text, from + 4, reach(text), y, style))
      if (!mark.isEmphasized || mark.epoch === '') continue
      for (let x = from + repetitionSpacing; x < to; x += repetitionSpacing)
        labels.write(texts[0]!, x, to, y, style)
    }
}

/** Says why a lane has no role where its node's state is unknown. */
export function labelUnrecordedRoles(scene: Painting): void {
  const { labels, lanes, marks } = scene
  for (const node of lanes.order)
    for (const [index, { end }] of (marks?.[node] ?? []).entries()) {
      if (!end?.isUnrecorded) continue
      const to = endToX(scene, marks![node]![index + 1]?.entry ?? null)
      const y = lanes.y[node]! - getLabelOffset(lanes)
      labels.write('role not recorded', entryToX(scene, end.entry) + 4, to, y)
    }
}

/** The visible role segments of a node's lane, in pixels. */
function listRoleSegments(scene: Scene, node: number) {
  const { marks, width } = scene
  const nodeMarks = marks?.[node] ?? []
  const lastChange = Math.max(0, ...(marks ?? []).map((own) => own.at(-1)?.entry ?? 0))
  return nodeMarks.flatMap((mark, index) => {
    const endEntry = (mark.end ?? nodeMarks[index + 1])?.entry ?? null
    const isFinal = endEntry === null
    const endMin = isFinal ? entryToX(scene, lastChange) + finalRoleLength : 0
    const from = Math.max(0, entryToX(scene, mark.entry))
    const to = Math.min(width, Math.max(endMin, endToX(scene, endEntry)))
    return to - from < 0.5 ? [] : [{ mark, from, to, isFinal }]
  })
}
