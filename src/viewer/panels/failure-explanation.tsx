import type { ExplainedFailure } from '../../explore/recording/report-origin.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { useViewer } from '../viewer-context.ts'

/** The explanation of a failure: the run's inputs and its causal trace. */
export function FailureExplanation({
  failure: { plan, script, minimal, necessary, story },
}: {
  failure: ExplainedFailure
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
