import type { ExplainedFailure } from '../../explore/recording/report-origin.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { useViewer } from '../viewer-context.ts'

/**
 * The shrunk failure: its fault script and causal trace, with each line linking to its event.
 * `script` lists the run's inputs, and `necessary` the ids of those that the failure needs. `plan`
 * is `null` if there is no separate shrunk run, and `minimal` says whether shrinking finished. All
 * are fields of the prop `told`, the explanation of the failure.
 */
export function FailureExplanation({
  told: { plan, script, minimal, necessary, story },
}: {
  told: ExplainedFailure
}) {
  const viewer = useViewer()
  const isShown = viewer.showsExplainedRun.value
  const { timeline } = viewer.run.value
  return (
    <section class="explanation">
      <h3>{plan === null ? 'What happens' : 'The same failure, shrunk'}</h3>
      {!minimal && (
        <p class="compare">
          Shrinking stopped after a few seconds; “lightcone explain” shrinks further.
        </p>
      )}
      <details open={script.length <= 12}>
        <summary>The script ({script.length} lines)</summary>
        <ol class="script">
          {script.map((line) => (
            <li key={line}>
              {necessary.includes(line.split(':')[0]!) && (
                <span class="badge" title="Without it the property holds">
                  necessary
                </span>
              )}{' '}
              {line}
            </li>
          ))}
        </ol>
      </details>
      {!isShown && (
        <p>
          <button type="button" onClick={() => viewer.showFailure()}>
            Show this run
          </button>
        </p>
      )}
      <ol class="story">
        {story.map(({ entry, text }) => (
          <li key={entry}>
            <button
              type="button"
              class={isShown && entry === viewer.cursor.value ? 'chosen' : ''}
              onClick={() => {
                if (!isShown) viewer.showFailure()
                viewer.select(entry)
              }}
            >
              {isShown && <span class="time">{formatTime(timeline.times[entry] ?? 0)} </span>}
              {text}
            </button>
          </li>
        ))}
      </ol>
    </section>
  )
}
