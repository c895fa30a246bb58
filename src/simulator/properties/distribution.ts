import { formatValue } from '../data/format.ts'
import type { PerMillion } from '../kernel/probability.ts'
import { type Estimate, estimateMean } from '../metrics/estimate.ts'
import { formatQuantity } from '../metrics/format-quantity.ts'
import type { Measures, Series } from '../metrics/series.ts'
import * as is from '../options/checks.ts'
import { invalid } from '../options/messages.ts'
import { warnOfAssumption } from './assumption-warnings.ts'
import type { DistributionVerdict, Property } from './property.ts'

/**
 * The expected range of a statistic: below a limit, above a limit, or near a value. Limits are
 * inclusive, except `above: 0`.
 */
export type Bound = {
  /** Restricts the statistic to samples recorded at this node. */
  readonly at?: string
} & (
  | { readonly below: number }
  | { readonly above: number }
  /** `within` is the relative tolerance in parts per million. The default is 5 %. */
  | { readonly near: number; readonly within?: PerMillion }
)

const checkFinite = is.satisfying('a number', Number.isFinite)
const checkBound = is.options({
  at: is.name(),
  below: checkFinite,
  above: checkFinite,
  near: checkFinite,
  within: checkFinite,
})

/**
 * A statistical property: the mean of a metric, estimated across seeds, lies within `bound`.
 * `measure` is the metric's name, as given to `ctx.measure`. Samples from the warm-up are excluded.
 *
 * @example
 * mean('latency matches the formula', 'latency', { near: ms(50) })
 */
export function mean(name: string, measure: string, bound: Bound): Property {
  return createDistributionProperty(name, measure, bound, 'the mean', (series) => series.mean)
}

/**
 * A statistical property: a percentile of a metric, estimated across seeds, lies within `bound`.
 *
 * @throws UsageError unless `percent` is above 0 and at most 100.
 * @example
 * percentile('responds in time', 'latency', 99, { below: ms(50) })
 */
export function percentile(name: string, measure: string, percent: number, bound: Bound): Property {
  if (!(percent > 0 && percent <= 100))
    throw invalid(
      `Expected percentile('${name}', '${measure}', percent, …) with percent above 0 and up to 100, such as 99, got ${percent}.`,
    )
  const statisticName = percent === 50 ? 'the median' : `the ${formatOrdinal(percent)} percentile`
  return createDistributionProperty(
    name,
    measure,
    bound,
    statisticName,
    (series) => series.percentile(percent),
    100 / Math.min(percent, 100 - percent),
  )
}

/**
 * Each run contributes one sample of the statistic; the verdict is computed across runs.
 * @param samplesMin With fewer samples in a run, the statistic is merely its most extreme one.
 */
function createDistributionProperty(
  name: string,
  measure: string,
  bound: Bound,
  statisticName: string,
  computeStatistic: (series: Series) => number,
  samplesMin = 0,
): Property {
  is.name()(name, 'the name of a property')
  is.name()(measure, `the measure of '${name}'`)
  checkBound(bound, `the bound of '${name}'`)
  const range = parseRange(name, bound)
  const subject = `${statisticName} of '${measure}'${bound.at === undefined ? '' : ` at ${bound.at}`}`
  const property: Property = {
    name,
    type: 'distribution',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    // Computes the verdict from one sample per seed.
    judge: (values, unit) => checkSamples(values, unit, range, subject),
    monitor() {
      let count = 0
      let measured: { readonly value: number; readonly unit: string } | undefined
      return {
        ended({ measures = {} }) {
          const series = findSeries(measures, measure, bound.at)
          count = series?.count ?? 0
          if (series !== null && count > 0)
            measured = { value: computeStatistic(series), unit: series.unit }
          if (
            measured &&
            count < samplesMin &&
            (measured.value < range.from || measured.value > range.to)
          )
            warnOfAssumption(
              property,
              'samples',
              `averages over seeds, which hides that ${subject} is not ${range.describe(measured.unit)} in some. Record more samples per run, or check each with ctx.check.`,
            )
          return null
        },
        // The number of samples; 0 marks the run as vacuous for this property.
        exercised: () => count,
        // This run's sample of the statistic.
        measured: () => measured,
      }
    },
  }
  return property
}

function findSeries(measures: Measures, measure: string, node: string | undefined): Series | null {
  const series = Object.hasOwn(measures, measure) ? measures[measure]! : null
  return series === null || node === undefined ? series : series.at(node)
}

/** The interval that a statistic must lie in, and its description. */
interface Range {
  readonly from: number
  readonly to: number
  readonly describe: (unit: string) => string
}

function parseRange(name: string, bound: Bound): Range {
  const { below, above, near, within = 50_000 } = Object(bound)
  const limits = [below, above, near].filter((value) => value !== undefined)
  if (limits.length !== 1)
    throw invalid(
      `Expected '${name}' to have one bound, such as { below: ms(50) }, { above: 100 } or { near: ms(20), within: percent(5) }, got ${formatValue(bound)}.`,
    )
  if (near === undefined && 'within' in bound && bound.within !== undefined)
    throw invalid(`Expected within in the bound of '${name}' only together with near.`)
  const value: number = limits[0]
  if (below !== undefined)
    return {
      from: -Infinity,
      to: value,
      describe: (unit) => `below ${formatQuantity(value, unit)}`,
    }
  if (above !== undefined)
    return {
      // Limits are inclusive, but no count or duration could then violate `above: 0`.
      from: value || Number.MIN_VALUE,
      to: Infinity,
      describe: (unit) => `above ${formatQuantity(value, unit)}`,
    }
  if (!(within > 0 && within <= 1_000_000) || value === 0)
    throw invalid(
      `Expected '${name}' to be near a value other than 0, with a relative tolerance such as within: percent(5), got ${value} within ${within}.`,
    )
  const tolerance = Math.abs(value) * (within / 1_000_000)
  return {
    from: value - tolerance,
    to: value + tolerance,
    describe: (unit) => `within ${within / 10_000} % of ${formatQuantity(value, unit)}`,
  }
}

/**
 * The verdict (`answer`, with the message `sentence`) is `undecided` unless the whole
 * confidence interval is inside or outside the range.
 */
function checkSamples(
  values: readonly number[],
  unit: string,
  { from, to, describe }: Range,
  subject: string,
): DistributionVerdict {
  if (values.length === 0)
    return {
      answer: 'undecided',
      estimate: null,
      sentence: `${subject} is unknown, because no run recorded a sample`,
    }
  const estimate = estimateMean(values)
  // `error` is the half-width of the 95 % confidence interval; `null` for a single seed.
  const { mean: center, error } = estimate
  const estimateText = `${subject} is ${formatEstimate(estimate, unit)}`
  const expected = `expected ${describe(unit)}`
  if (error === null)
    return {
      answer: 'undecided',
      estimate,
      sentence: `${estimateText} in one run, which decides nothing; ${expected}`,
    }
  const low = center - error
  const high = center + error
  const answer =
    low >= from && high <= to ? 'holds' : high < from || low > to ? 'violated' : 'undecided'
  const advice = answer === 'undecided' ? '; more seeds or longer runs may decide it' : ''
  return { answer, estimate, sentence: `${estimateText}, ${expected}${advice}` }
}

/** Formats an estimate as `12.3 ms ± 0.4 ms`. */
export function formatEstimate({ mean: center, error }: Estimate, unit: string): string {
  return error === null
    ? formatQuantity(center, unit)
    : `${formatQuantity(center, unit)} ± ${formatQuantity(error, unit, 2)}`
}

/** Formats 1 as `1st`, 12 as `12th` and 99.9 as `99.9th`. */
function formatOrdinal(value: number): string {
  const isTeen = value > 10 && value < 14
  return `${value}${(!isTeen && ['st', 'nd', 'rd'][(value % 10) - 1]) || 'th'}`
}
