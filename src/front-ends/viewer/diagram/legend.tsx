import type { JSX } from 'preact'
import { Button } from '../controls/button.tsx'
import { useViewer } from '../viewer-context.ts'
import { listLegendSymbols } from './legend-symbols.tsx'

/** Number of epochs (terms, ballots or views) listed individually. */
const maxEpochs = 12

/** Explains the colours and symbols of this run, and lets the user hide message types. */
export function Legend(): JSX.Element {
  const viewer = useViewer()
  const hues = viewer.colours.hues.value
  const run = viewer.run.value
  // Marks are a node's roles over time; a leader or a decided node is emphasized.
  const hasLeader =
    viewer.colours.marks.value
      .get(run)
      ?.some((marks) => marks.some(({ isEmphasized }) => isEmphasized)) ?? false
  const epochs = hues.by === 'epoch' ? [...hues.hueByKey] : []
  return (
    <details
      class="legend"
      open={viewer.display.showsLegend.value}
      onToggle={(event) => {
        const { open } = event.currentTarget
        if (open !== viewer.display.showsLegend.value) viewer.display.legendChoice.value = open
      }}
    >
      <summary title="Legend and message filters (K)">Legend</summary>
      <div class="rows">
        {epochs.length > 0 && (
          <p class="epochs">
            <b>{hues.name}</b>
            {epochs.slice(0, maxEpochs).map(([epoch, hue]) => (
              <span key={epoch}>
                <i style={{ '--colour': `var(--hue-${hue})` }} />
                {epoch}
              </span>
            ))}
            {epochs.length > maxEpochs && <span>and so on</span>}
            <span>
              <i style={{ '--colour': 'var(--hue-0)' }} />
              none
            </span>
          </p>
        )}
        {hues.by === 'value' && (
          <p class="epochs">
            <b>Colour</b> the value of {hues.name}, as written on the lanes
          </p>
        )}
        <MessageTypeToggles />
        <ul class="signs">
          {listLegendSymbols(run, hasLeader).map(([meaning, icon]) => (
            <li key={meaning}>
              <svg width="26" height="14" viewBox="0 0 26 14" aria-hidden="true">
                {icon}
              </svg>
              {meaning}
            </li>
          ))}
        </ul>
      </div>
    </details>
  )
}

function MessageTypeToggles() {
  const { colours, display } = useViewer()
  const { by, hueByKey } = colours.hues.value
  const hidden = display.hiddenTypes.value
  const toggle = (type: string) => {
    const next = new Set(hidden)
    if (!next.delete(type)) next.add(type)
    display.hiddenTypes.value = next
  }
  return (
    <fieldset class="types" aria-label="Types of message">
      {colours.types.value.map((type) => (
        <Button
          key={type}
          aria-pressed={!hidden.has(type)}
          title={`${hidden.has(type) ? 'Show' : 'Hide'} ${type}`}
          onClick={() => toggle(type)}
        >
          {by === 'type' && <i style={{ '--colour': `var(--hue-${hueByKey.get(type) ?? 0})` }} />}
          {type}
        </Button>
      ))}
    </fieldset>
  )
}
