import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Chart } from '../../../simulator/metrics/chart.ts'
import { countMessages } from '../model/message-counts.ts'
import type { ShownRun } from '../model/shown-run.ts'
import { useViewer } from '../viewer-context.ts'
import { LineChart } from './line-chart.tsx'

/** The number of time buckets in the chart of messages. */
const messageBucketCount = 200

/** Charts of the metrics and messages. They share the diagram's axis, and zoom and pan with it. */
export function TimeCharts(): JSX.Element {
  const viewer = useViewer()
  const { charts, violations } = viewer.runs.original.recording
  const isOpen = useSignal(charts !== undefined && violations.length === 0)
  return (
    <details
      class="time-charts"
      open={isOpen.value}
      onToggle={({ currentTarget }) => {
        isOpen.value = currentTarget.open
      }}
    >
      <summary>Charts</summary>
      {isOpen.value && <ChartRows />}
    </details>
  )
}

function ChartRows() {
  const viewer = useViewer()
  const run = viewer.run.value
  const messages = useMemo(() => createMessageChart(run), [run])
  const axis = viewer.viewport.axis.value
  const { from, to } = viewer.viewport.view.value
  return (
    <div>
      {[...(run.recording.charts?.overTime ?? []), messages].map((chart) => (
        <LineChart
          key={chart.title}
          chart={chart}
          toFraction={(time) => (axis.timePosition(time) - from) / (to - from)}
          cursor={viewer.playhead.value}
          onSelect={(fraction) => viewer.goToTime(axis.timeAt(from + fraction * (to - from)))}
        />
      ))}
    </div>
  )
}

function createMessageChart(run: ShownRun): Chart {
  const { sent, lost, inFlight, bucketWidth } = countMessages(run, messageBucketCount)
  return {
    title: `messages per ${formatTime(Math.round(bucketWidth))}`,
    x: { label: 'time', unit: 'µs' },
    y: { label: 'messages', unit: '' },
    curves: Object.entries({ sent, lost, 'most in flight': inFlight }).map(([name, counts]) => ({
      name,
      points: counts.map((y, bucket) => ({ x: bucket * bucketWidth, y })),
    })),
  }
}
