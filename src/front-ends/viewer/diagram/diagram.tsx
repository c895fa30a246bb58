import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { TimeCharts } from '../charts/time-charts.tsx'
import { useViewer } from '../viewer-context.ts'
import { useColours } from './colours.ts'
import { measureLaneNames } from './lane-names.tsx'
import { Legend } from './legend.tsx'
import { Track } from './track.tsx'

/**
 * The space-time diagram. A branch (a re-run with what-if changes) is drawn below the baseline run.
 */
export function Diagram(): JSX.Element {
  const viewer = useViewer()
  const { runs, viewport } = viewer
  const section = useRef<HTMLElement>(null)
  const colours = useColours(section)
  const branchRun = runs.branchRun.value
  return (
    <section
      ref={section}
      class="diagram"
      style={{ '--lane-names-width': `${measureLaneNames(runs.original.recording.nodes)}rem` }}
      aria-label="Space–time diagram"
    >
      <Track key="original" run={runs.baseline.value} colours={colours} />
      {branchRun && <Track key="branch" run={branchRun} colours={colours} />}
      {runs.stepEntries.value !== null && (
        <label class="routine-switch" title="A">
          <input
            type="checkbox"
            checked={viewport.focus.value === null}
            onChange={() => viewer.toggleFocus()}
          />{' '}
          Show routine messages and events
        </label>
      )}
      <TimeCharts />
      {colours.value && <Legend />}
    </section>
  )
}
