import { getEpochHue } from '../../model/hues.ts'
import { type Painting, positionToX, type Scene, timeToX } from '../scene.ts'

/** Paints each node's line, coloured by term and thicker while the node is leader. */
export function paintLanes(scene: Painting): void {
  const { context, run, lanes, colours, width, axis } = scene
  const start = Math.max(0, positionToX(scene, 0))
  const end = Math.min(width, positionToX(scene, axis.end))
  for (const node of lanes.order) {
    const y = lanes.y[node]!
    context.strokeStyle = colours.line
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

/** Labels the lanes with roles. Leaders take priority when space is short. */
export function labelLanes(scene: Painting): void {
  const { labels, colours, lanes } = scene
  const all = lanes.order.flatMap((node) =>
    listRoleSegments(scene, node).map((segment) => ({ ...segment, node })),
  )
  for (const isEmphasized of [true, false])
    for (const { mark, from, to, node } of all) {
      if (mark.isEmphasized !== isEmphasized) continue
      const text = mark.epoch === '' ? mark.role : `${mark.role} · ${mark.epoch}`
      const y = lanes.y[node]! - colours.fontSize * 0.5 - 7
      labels.write(text, from + 4, to, y, mark.isEmphasized ? colours.ink : colours.muted)
    }
}

/** The visible role segments of a node's lane, in pixels. */
function listRoleSegments(scene: Scene, node: number) {
  const { marks, width, run } = scene
  const nodeMarks = marks?.[node] ?? []
  return nodeMarks.flatMap((mark, index) => {
    const from = Math.max(0, timeToX(scene, mark.from))
    const to = Math.min(width, timeToX(scene, nodeMarks[index + 1]?.from ?? run.timeline.end))
    return to <= 0 || from >= width || to - from < 0.5 ? [] : [{ mark, from, to }]
  })
}
