import { entryToX, type Scene } from '../diagram/scene.ts'
import { useViewer } from '../viewer-context.ts'

/** More highlights than this would be indistinguishable. */
const maxHighlights = 400

/** Circles the search matches in the diagram. An entry is an index into the run's event log. */
export function SearchHighlights({ scene }: { scene: Scene }) {
  const viewer = useViewer()
  const matches = viewer.matches.value
  if (matches === null || scene.run !== viewer.run.value) return null
  const { axis, view, lanes, run } = scene
  const inView = matches.filter((entry) => {
    const at = axis.entryPosition(entry)
    return at >= view.from && at <= view.to
  })
  if (inView.length > maxHighlights) return null
  return (
    <g class="found-marks">
      {inView.map((entry) => {
        const node = run.timeline.entryNodes[entry]!
        return (
          <circle
            key={entry}
            cx={entryToX(scene, entry)}
            cy={node < 0 ? 40 : lanes.y[node]}
            r="9"
          />
        )
      })}
    </g>
  )
}
