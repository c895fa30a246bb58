import { Fragment, type JSX } from 'preact'
import { formatTime, type Micros, ms } from '../../../../simulator/kernel/time.ts'
import type { FigureHistory } from '../../chapters/figure-views.ts'

/** One row for each operation, with a bar from its beginning to its end. */
export function HistoryBars({ times, bars }: FigureHistory): JSX.Element {
  // The labels take the grid's first column. Each time takes two, and is the line between them.
  const getLine = (time: Micros) => 2 * times.indexOf(time) + 3
  const columns = 2 * times.length + 1
  return (
    <section
      class="figure-history"
      aria-label="Operations"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it
      tabIndex={0}
      style={`--columns: ${columns}`}
    >
      <small>{bars.length === 0 ? 'No operations yet' : 'time in ms'}</small>
      {times.map((time) => (
        <small
          key={time}
          class="tick"
          aria-hidden="true"
          style={{ gridArea: `1 / ${getLine(time) - 1} / span ${bars.length + 1} / span 2` }}
        >
          {time / ms(1)}
        </small>
      ))}
      {bars.map(({ id, label, start, end, colour }, index) => (
        <Fragment key={index}>
          <span style={{ gridArea: `${index + 2} / 1` }}>
            <b>{id}</b> {label}
          </span>
          <span
            class={`operation-bar ${end === null ? 'pending' : end === start ? 'instant' : ''}`}
            role="img"
            aria-label={`from ${formatTime(start)} ${end === null ? 'on' : `to ${formatTime(end)}`}`}
            style={{
              gridArea: `${index + 2} / ${getLine(start)} / auto / ${end === null ? -1 : getLine(end)}`,
              color: `var(--hue-${colour ?? 0})`,
            }}
          />
        </Fragment>
      ))}
    </section>
  )
}
