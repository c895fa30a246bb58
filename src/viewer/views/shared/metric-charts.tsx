import { useViewer } from '../../viewer-context.ts'

/** Charts of the run's metrics, over time and as distributions. */
export function MetricCharts() {
  const viewer = useViewer()
  const { charts } = viewer.run.value.recording
  if (charts === undefined) return null
  const now = viewer.playhead.value
  return (
    <section class="measure-charts">
      <h3>Metrics over time</h3>
      {charts.overTime.map(({ title, svg, edges: [from, to] }) => (
        <button
          key={title}
          type="button"
          title="Go to this moment"
          onClick={(event) => {
            const { left, width } = event.currentTarget.getBoundingClientRect()
            const time = Math.round(from + ((event.clientX - left) / width) * (to - from))
            // A keyboard activation has no pointer position.
            if (event.detail > 0) viewer.goToTime(Math.max(0, time))
          }}
        >
          <img src={toDataUrl(svg)} alt={`${title} over time`} />
          <i style={{ left: `${(100 * (now - from)) / (to - from)}%` }} />
        </button>
      ))}
      <h3>Metric distributions</h3>
      {charts.distributions.map(({ title, svg }) => (
        <img key={title} src={toDataUrl(svg)} alt={title} />
      ))}
    </section>
  )
}

function toDataUrl(svg: string): string {
  return `data:image/svg+xml,${encodeURIComponent(svg)}`
}
