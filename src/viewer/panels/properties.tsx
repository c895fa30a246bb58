import { formatTime } from '../../simulator/kernel/time.ts'
import { formatQuantity } from '../../simulator/metrics/format-quantity.ts'
import { useViewer } from '../viewer-context.ts'

/**
 * Lists each property's result, with links to the violations. `exercised` counts the checks in
 * which a property could have failed or, for `sometimes`, was true. `measured` is a statistical
 * property's value.
 */
export function Properties() {
  const viewer = useViewer()
  const { recording, timeline } = viewer.run.value
  const findViolationEventIndex = (property: string) => {
    for (let entry = 0; entry < timeline.length; entry++)
      if (
        timeline.kind(entry) === 'violation' &&
        (timeline.detail(entry) as { property: string }).property === property
      )
        return entry
    return timeline.length - 1
  }
  return (
    <ul class="properties" aria-label="Properties">
      {recording.violations.map(({ property, node, at, message, stack }) => (
        <li key={property} class="violated">
          <button type="button" onClick={() => viewer.select(findViolationEventIndex(property))}>
            <b>✗ {property}</b>
            <small>
              violated{node === null ? '' : ` at ${node}`} after {formatTime(at)}
            </small>
          </button>
          <pre>{message}</pre>
          {stack && <pre>{stack}</pre>}
        </li>
      ))}
      {recording.properties
        .filter(({ violated }) => !violated)
        .map(({ name, type, exercised, measured }) => (
          <li key={name} class={exercised > 0 ? 'held' : 'idle'}>
            <b>
              {type === 'distribution' ? '∿' : exercised > 0 ? '✓' : '○'} {name}
            </b>
            <small>
              {measured
                ? `${formatQuantity(measured.value, measured.unit)} in this run; many runs decide it`
                : type === 'sometimes'
                  ? exercised > 0
                    ? `reached ${exercised} times`
                    : 'not reached in this run'
                  : exercised > 0
                    ? `held, in ${exercised} checks where it could have failed`
                    : 'was never exercised'}
            </small>
          </li>
        ))}
    </ul>
  )
}
