import type { JSX } from 'preact'
import { entryToX, entryToY, type Scene } from '../diagram/scene.ts'
import { useViewer } from '../viewer-context.ts'

/** More highlights than this would be indistinguishable. */
const maxHighlights = 400

/** Circles the search matches in the diagram. An entry is an index into the run's event log. */
export function SearchHighlights({ scene }: { scene: Scene }): JSX.Element | null {
  const viewer = useViewer()
  const matches = viewer.matches.value
  if (matches === null || scene.run !== viewer.run.value) return null
  const { axis, view } = scene
  const inView = matches.filter((entry) => {
    const at = axis.entryPosition(entry)
    return at >= view.from && at <= view.to
  })
  if (inView.length > maxHighlights) return null
  return (
    <g class="found-marks">
      {inView.map((entry) => (
        <circle key={entry} cx={entryToX(scene, entry)} cy={entryToY(scene, entry)} r="9" />
      ))}
    </g>
  )
}
