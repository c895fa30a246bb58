import { formatTime } from '../../../kernel/time.ts'
import { formatCount } from '../../format-count.ts'
import { countMessages } from '../../model/message-counts.ts'
import type { ShownRun } from '../../model/shown-run.ts'
import { useViewer } from '../../viewer-context.ts'

/** Number of bars, and chart height in pixels. */
const [barCount, height] = [90, 34]

const countsCache = new WeakMap<ShownRun, ReturnType<typeof countMessages>>()

/** Charts of messages sent, lost and in flight over the whole run. */
export function MessageCharts() {
  const viewer = useViewer()
  const run = viewer.run.value
  const counts = countsCache.get(run) ?? countMessages(run, barCount)
  countsCache.set(run, counts)
  const { sent, lost, inFlight, bucketWidth } = counts
  const now = viewer.playhead.value
  const currentBar = Math.min(barCount - 1, Math.floor(now / bucketWidth))
  const goTo = (bar: number) => viewer.goToTime(Math.round((bar + 1) * bucketWidth) - 1)
  return (
    <div class="message-charts">
      <Chart
        title="Sent"
        note={`${formatCount(sent[currentBar]!)}${lost[currentBar]! > 0 ? `, ${formatCount(lost[currentBar]!)} lost,` : ''} in ${formatTime(Math.round(bucketWidth))} here`}
        values={sent}
        bad={lost}
        now={now / bucketWidth}
        goTo={goTo}
      />
      <Chart
        title="In flight at once"
        note={`${formatCount(inFlight[currentBar]!)} here, ${formatCount(Math.max(...inFlight))} at most`}
        values={inFlight}
        now={now / bucketWidth}
        goTo={goTo}
      />
    </div>
  )
}

interface ChartProps {
  readonly title: string
  readonly note: string
  readonly values: readonly number[]
  /** The part of each value that is drawn in red. */
  readonly bad?: readonly number[]
  /** The playhead's position, in bars. */
  readonly now: number
  readonly goTo: (bar: number) => void
}

function Chart({ title, note, values, bad, now, goTo }: ChartProps) {
  const maxValue = Math.max(1, ...values)
  const bar = (value: number, index: number) =>
    value > 0
      ? `M${index} ${height} V${height - (value / maxValue) * height} h0.8 V${height} Z`
      : ''
  return (
    <figure>
      <figcaption>
        <b>{title}</b> {note}
      </figcaption>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: the scrubber offers the same navigation by keyboard */}
      <svg
        viewBox={`0 0 ${barCount} ${height}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${title}: ${note}`}
        onClick={(event) => {
          const { left, width } = event.currentTarget.getBoundingClientRect()
          goTo(Math.floor(((event.clientX - left) / width) * barCount))
        }}
      >
        <path class="values" d={values.map(bar).join('')} />
        {bad && <path class="bad" d={bad.map(bar).join('')} />}
        <line class="here" x1={now} x2={now} y1="0" y2={height} />
      </svg>
    </figure>
  )
}
