import type { JSX } from 'preact'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { Button } from '../controls/button.tsx'
import { findState } from '../model/shown-run.ts'
import { useViewer } from '../viewer-context.ts'
import { NodeState } from './node-state.tsx'

/** Values shown before and after the current one. */
const contextCount = 4

/** Lists the past and future values of the watched state field. */
function WatchedField() {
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
        <Button
          onClick={() => {
            viewer.colours.watchedField.value = null
          }}
        >
          Stop following
        </Button>
      </p>
      <ol class="story">
        {changes.slice(first, current + contextCount + 1).map(({ entry, value }, offset) => (
          <li key={entry}>
            <Button
              class={first + offset === current ? 'chosen' : ''}
              onClick={() => viewer.select(entry)}
            >
              <span class="time">{formatTime(timeline.times[entry]!)}</span>{' '}
              <span class="value">{shortJson(value ?? null, 60)}</span>
            </Button>
          </li>
        ))}
      </ol>
    </section>
  )
}

/**
 * Each node's state at the selected event (the cursor), with differences from the comparison point
 * highlighted.
 */
export function StatePanel(): JSX.Element {
  const viewer = useViewer()
  const run = viewer.run.value
  const { timeline, recording, nodesWithFields, rewinder } = run
  const cursor = viewer.cursor.value
  const event = timeline.event(cursor)
  const comparedEventIndex = viewer.comparedTo.value
  const back = comparedEventIndex === null ? 1 : 0
  return (
    <>
      <p class="event-line">
        <span class="time">{formatTime(event.at)}</span> {timeline.describe(cursor)}
      </p>
      <p class="compare">
        {comparedEventIndex === null ? (
          <>
            Marked: what this event changed.{' '}
            <Button
              onClick={() => {
                viewer.comparedTo.value = cursor
              }}
            >
              Compare with this moment
            </Button>
          </>
        ) : (
          <>
            Marked: the difference from{' '}
            <Button class="link" onClick={() => viewer.select(comparedEventIndex)}>
              {formatTime(timeline.times[comparedEventIndex]!)}
            </Button>{' '}
            <Button
              onClick={() => {
                viewer.comparedTo.value = null
              }}
            >
              Stop comparing
            </Button>
          </>
        )}
      </p>
      <WatchedField />
      {rewinder === null && recording.annotations === undefined && (
        <p class="empty">States were recorded only for the shrunk run.</p>
      )}
      {recording.nodes.map(({ id }, node) => {
        const watch = (path: readonly string[]) => {
          viewer.colours.watchedField.value = { node, path }
        }
        return (
          nodesWithFields.has(id) && (
            <NodeState
              key={id}
              id={id}
              badge={timeline.entryNodes[cursor] === node ? 'here' : undefined}
              current={findState(run, id, cursor)}
              before={findState(run, id, comparedEventIndex ?? cursor, back)}
              watch={rewinder ? watch : undefined}
            />
          )
        )
      })}
    </>
  )
}
