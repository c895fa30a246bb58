import type { JSX } from 'preact'
import { formatQuantity } from '../../../simulator/metrics/format-quantity.ts'
import { useViewer } from '../viewer-context.ts'
import { LineChart } from './line-chart.tsx'

/** The cumulative distribution of each metric over the whole run. */
export function DistributionCharts(): JSX.Element | null {
  const { charts } = useViewer().run.value.recording
  if (charts === undefined) return null
  return (
    <section class="distributions">
      <h3>Metric distributions</h3>
      {charts.distributions.map((chart) => {
        const { points } = chart.curves[0]!
        const min = points[0]!.x
        const max = points.at(-1)!.x
        return (
          <div key={chart.title}>
            <LineChart
              chart={chart}
              toFraction={(x) => (max > min ? (x - min) / (max - min) : 0.5)}
            />
            <p class="range">
              {[min, (min + max) / 2, max].map((value, index) => (
                <span key={index}>{formatQuantity(value, chart.x.unit, 3)}</span>
              ))}
            </p>
          </div>
        )
      })}
    </section>
  )
}
