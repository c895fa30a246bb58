import type { JSX } from 'preact'
import type { Chart, Curve } from '../../../simulator/metrics/chart.ts'
import { formatQuantity } from '../../../simulator/metrics/format-quantity.ts'

interface LineChartProps {
  readonly chart: Chart
  /** Maps an x value to a fraction of the width; values outside 0 to 1 are clipped. */
  readonly toFraction: (x: number) => number
  /** The x value at which the cursor is drawn and the curves' values are read. */
  readonly cursor?: number
  readonly onSelect?: (fraction: number) => void
}

/** Dash patterns tell the curves apart without colour. */
const dashes = ['', '7 3', '2 3', '9 3 2 3', '4 2', '12 4']

/** A chart that stretches to its container. Its text is HTML, so that it keeps the page's size. */
export function LineChart({
  chart: { title, y, curves },
  toFraction,
  cursor,
  onSelect,
}: LineChartProps): JSX.Element {
  const values = curves.flatMap(({ points }) => points.map((point) => point.y))
  const min = Math.min(0, ...values)
  const max = Math.max(0, ...values)
  const format = (value: number) => formatQuantity(value, y.unit, 3)
  const toPath = ({ points }: Curve) =>
    points.map((point) => `${toFraction(point.x)},${(max - point.y) / (max - min || 1)}`).join(' ')
  const getStroke = (index: number) => ({
    stroke: `var(--hue-${(index % 7) + 1})`,
    'stroke-dasharray': dashes[index % dashes.length],
  })
  return (
    <figure class="chart">
      <figcaption>
        <b>{title}</b>
        {curves.map(({ name, points }, index) => {
          const point = cursor === undefined ? undefined : points.findLast(({ x }) => x <= cursor)
          return (
            <span key={name}>
              <svg width="20" height="8" aria-hidden="true">
                <path d="M0 4H20" {...getStroke(index)} />
              </svg>{' '}
              {name} {point && format(point.y)}
            </span>
          )
        })}
      </figcaption>
      <p class="scale">
        <span>{format(max)}</span>
        <span>{format(min)}</span>
      </p>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: the scrubber offers the same navigation by keyboard */}
      <svg
        class="plot"
        viewBox="0 -0.05 1 1.1"
        preserveAspectRatio="none"
        role="img"
        aria-label={title}
        onClick={(event) => {
          const { left, width } = event.currentTarget.getBoundingClientRect()
          onSelect?.((event.clientX - left) / width)
        }}
      >
        {curves.map((curve, index) => (
          <polyline key={curve.name} points={toPath(curve)} {...getStroke(index)} />
        ))}
        {cursor !== undefined && <path class="cursor" d={`M${toFraction(cursor)} -1V2`} />}
      </svg>
    </figure>
  )
}
