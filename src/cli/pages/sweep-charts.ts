import type { Overview } from '../../explore/measured.ts'
import type { Chart, Curve } from '../../measures/chart.ts'
import type { Parameters } from '../../simulation/scenario.ts'
import { combinations, type Varied } from '../options/sweep-parameters.ts'

/** What was measured with some values of the parameters. */
export interface SweptPoint {
  readonly parameters: Parameters
  readonly measures: Readonly<Record<string, Overview>>
}

/** What of a distribution is drawn; `all` are the mean and two percentiles. */
export const figures = ['all', 'mean', 'median', 'p90', 'p99'] as const
export type Figure = (typeof figures)[number]

const titles: Readonly<Record<Exclude<Figure, 'all'>, string>> = {
  mean: 'mean',
  median: 'median',
  p90: '90th percentile',
  p99: '99th percentile',
}

/**
 * A chart for each measure: over the values of the first parameter, with curves for all values of the others; where there are
 * none, for several figures.
 */
export function chartsOfSweep(
  points: readonly SweptPoint[],
  [first, ...further]: readonly Varied[],
  measures: readonly string[],
  figure: Figure,
): Chart[] {
  const { name, values } = first!
  // A parameter with one value is merely set, and tells no curves apart.
  const others = further.filter((varied) => varied.values.length > 1)
  const words = values.every((value) => typeof value === 'number') ? undefined : values.map(String)
  const drawn: readonly Exclude<Figure, 'all'>[] =
    figure !== 'all' ? [figure] : others.length > 0 ? ['mean'] : ['mean', 'median', 'p99']
  const charts = measures.map((measure): Chart => {
    const found = points.flatMap(({ parameters, measures: all }) =>
      all[measure] === undefined ? [] : [{ parameters, overview: all[measure] }],
    )
    const curves = combinations(others).flatMap((fixed) => {
      const along = found.filter(({ parameters }) =>
        Object.keys(fixed).every((key) => parameters[key] === fixed[key]),
      )
      return drawn.map((of): Curve => {
        const label = Object.entries(fixed).map(([key, value]) => `${key} ${value}`)
        return {
          name: label.length === 0 ? titles[of] : label.join(', '),
          points: along.map(({ parameters, overview }) => ({
            x: words ? words.indexOf(String(parameters[name])) : (parameters[name] as number),
            y: overview[of].mean,
            error: overview[of].error,
          })),
        }
      })
    })
    return {
      title: drawn.length === 1 ? `${measure}: ${titles[drawn[0]!]}` : measure,
      x: { label: name, unit: '', ...(words && { words }) },
      y: { label: measure, unit: found[0]?.overview.unit ?? '' },
      curves,
    }
  })
  const [one] = charts
  const isComparable = charts.every(({ y }) => y.unit === one?.y.unit)
  if (one === undefined || figure === 'all' || others.length > 0 || !isComparable) return charts
  // One figure of several measures: they are to be compared.
  const title = titles[figure]
  const curves = charts.map((chart, index) => ({ name: measures[index]!, points: chart.curves[0]!.points }))
  return [{ ...one, title, y: { ...one.y, label: title }, curves }]
}
