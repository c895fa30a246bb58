import type { Micros } from '../kernel/time.ts'
import { type Chart, getEdgeValues, renderChartsSvg } from './chart.ts'
import { createCdfCharts, createTimeCharts } from './run-charts.ts'
import { dropWarmUp, type Measures } from './series.ts'

/** A chart rendered as SVG. */
export interface RenderedChart {
  readonly title: string
  readonly svg: string
  /** The x values at the left and right edges of the image. */
  readonly edges: readonly [from: number, to: number]
}

/** The rendered metric charts of a run, as plain data. */
export interface Charts {
  readonly overTime: readonly RenderedChart[]
  readonly distributions: readonly RenderedChart[]
}

/** Renders a run's metrics; `null` if there are none. */
export function renderMetricCharts(
  measures: Measures,
  endedAt: Micros,
  warmUp?: Micros,
): Charts | null {
  if (Object.keys(measures).length === 0) return null
  return {
    overTime: createTimeCharts(measures, endedAt).map(toRenderedChart),
    distributions: createCdfCharts(dropWarmUp(measures, warmUp)).map(toRenderedChart),
  }
}

function toRenderedChart(chart: Chart): RenderedChart {
  return { title: chart.title, svg: renderChartsSvg([chart]), edges: getEdgeValues(chart) }
}
