import { describeTimedFault } from '../../simulator/faults/describe.ts'
import { useViewer } from '../viewer-context.ts'

/**
 * Lists the seed and faults of the run's plan (its inputs), each fault linking to its injection.
 */
export function PlanScript() {
  const viewer = useViewer()
  const { recording, timeline } = viewer.run.value
  const { seed, faults } = recording.plan
  const lines = faults.map((timed) => ({ line: describeTimedFault(timed), at: timed.at }))
  return (
    <section>
      <h3>Its plan</h3>
      <ol class="script">
        <li>seed {seed}</li>
        {lines.map(({ line, at }) => (
          <li key={line}>
            <button type="button" onClick={() => viewer.select(timeline.lastAt(at))}>
              {line}
            </button>
          </li>
        ))}
      </ol>
    </section>
  )
}
