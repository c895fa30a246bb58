import { formatTime } from '../../simulator/kernel/time.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import { formatCount } from '../format-count.ts'
import { useViewer } from '../viewer-context.ts'

/** Values shown before and after the current one. */
const contextCount = 4

/** Lists the past and future values of the watched state field. */
export function WatchedField() {
  const viewer = useViewer()
  const field = viewer.colours.watchedField.value
  if (field === null) return null
  const { recording, timeline } = viewer.run.value
  const changes = viewer.colours.watchedFieldChanges.value
  const cursor = viewer.cursor.value
  const current = changes.findLastIndex(({ entry }) => entry <= cursor)
  const first = Math.max(0, current - contextCount)
  return (
    <section class="followed" aria-label="The followed field">
      <p>
        <b>
          {recording.nodes[field.node]?.id}.{field.path.join('.')}
        </b>{' '}
        has {formatCount(changes.length)} values (keys X and Shift+X){' '}
        <button
          type="button"
          onClick={() => {
            viewer.colours.watchedField.value = null
          }}
        >
          Stop following
        </button>
      </p>
      <ol class="story">
        {changes.slice(first, current + contextCount + 1).map(({ entry, value }, offset) => (
          <li key={entry}>
            <button
              type="button"
              class={first + offset === current ? 'chosen' : ''}
              onClick={() => viewer.select(entry)}
            >
              <span class="time">{formatTime(timeline.times[entry]!)}</span>{' '}
              <span class="value">{shortJson(value ?? null, 60)}</span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  )
}
