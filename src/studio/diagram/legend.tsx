import type { ReadonlySignal } from '@preact/signals'
import { useStudio } from '../studio-context.ts'
import type { Colours } from './colours.ts'
import { signsOf } from './signs.tsx'

/** Epochs that are named one by one. */
const mostEpochs = 12

/** All that is drawn of this run: what the colours mean, the types of message, to be shown or hidden, and every sign. */
export function Legend({ colours }: { colours: ReadonlySignal<Colours | null> }) {
  const studio = useStudio()
  if (colours.value === null) return null
  const hues = studio.colours.hues.value
  const run = studio.run.value
  const leads =
    studio.colours.marks.value.get(run)?.some((marks) => marks.some(({ strong }) => strong)) ?? false
  const epochs = hues.by === 'epoch' ? [...hues.of] : []
  return (
    <details
      class="legend"
      open={studio.display.showsLegend.value}
      onToggle={(event) => {
        studio.display.showsLegend.value = event.currentTarget.open
      }}
    >
      <summary title="What is drawn, and hide and show messages (K)">Legend</summary>
      <div class="rows">
        {epochs.length > 0 && (
          <p class="epochs">
            <b>{hues.name}</b>
            {epochs.slice(0, mostEpochs).map(([epoch, hue]) => (
              <span key={epoch}>
                <i style={{ '--colour': `var(--hue-${hue})` }} />
                {epoch}
              </span>
            ))}
            {epochs.length > mostEpochs && <span>and so on</span>}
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
        <Types />
        <ul class="signs">
          {signsOf(run, leads).map(({ means, picture }) => (
            <li key={means}>
              <svg width="26" height="14" viewBox="0 0 26 14" aria-hidden="true">
                {picture}
              </svg>
              {means}
            </li>
          ))}
        </ul>
      </div>
    </details>
  )
}

/** Each can be hidden. */
function Types() {
  const studio = useStudio()
  const { by, of } = studio.colours.hues.value
  const hidden = studio.display.hiddenTypes.value
  const toggle = (type: string) => {
    const next = new Set(hidden)
    if (!next.delete(type)) next.add(type)
    studio.display.hiddenTypes.value = next
  }
  return (
    <fieldset class="types" aria-label="Types of message">
      {studio.colours.types.value.map((type) => (
        <button
          key={type}
          type="button"
          aria-pressed={!hidden.has(type)}
          title={`${hidden.has(type) ? 'Show' : 'Hide'} ${type}`}
          onClick={() => toggle(type)}
        >
          {by === 'type' && <i style={{ '--colour': `var(--hue-${of.get(type) ?? 0})` }} />}
          {type}
        </button>
      ))}
    </fieldset>
  )
}
