import { sampleExponential } from '../kernel/logarithm.ts'
import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import { invalid } from '../options/messages.ts'

/**
 * An open-loop arrival process, as plain data: requests arrive whether or not earlier ones have
 * completed. Rates are per second. A `varying` rate is periodic, and linear between its points.
 */
export type Arrivals =
  | { readonly type: 'even'; readonly rate: number }
  | { readonly type: 'poisson'; readonly rate: number }
  | { readonly type: 'varying'; readonly period: Micros; readonly points: readonly RatePoint[] }

export function isArrivals(value: unknown): value is Arrivals {
  const type = (value as Arrivals | undefined)?.type
  return type === 'even' || type === 'poisson' || type === 'varying'
}

/**
 * The arrival rate per second at a time within the period. Two points at the same time form a step.
 */
export interface RatePoint {
  readonly at: Micros
  readonly rate: number
}

/**
 * A Poisson process with a mean of `rate` arrivals per second.
 * @throws UsageError unless 0 < `rate` ≤ 1,000,000.
 */
export const poisson = (rate: number): Arrivals => ({
  type: 'poisson',
  rate: checkRate(rate, 'poisson(rate)', 1),
})

/**
 * Evenly spaced arrivals, `rate` per second.
 * @throws UsageError unless 0 < `rate` ≤ 1,000,000.
 */
export const evenly = (rate: number): Arrivals => ({
  type: 'even',
  rate: checkRate(rate, 'evenly(rate)', 1),
})

/**
 * Poisson arrivals at `rate` per second for the first `lasting` µs of each period of `every` µs,
 * and at the rate `between` (0 by default) otherwise.
 */
export function bursts(options: {
  readonly rate: number
  readonly between?: number
  readonly lasting: Micros
  readonly every: Micros
}): Arrivals {
  is.options(
    {
      rate: is.number({ min: 0 }),
      between: is.number({ min: 0 }),
      lasting: is.time(),
      every: is.time(),
    },
    ['rate', 'lasting', 'every'],
  )(options, 'bursts()')
  const { rate, between = 0, lasting, every } = options
  checkRate(rate, 'rate of bursts({ … })', 1)
  checkRate(between, 'between of bursts({ … })', 0)
  if (lasting >= every)
    throw invalid(
      `Expected bursts({ lasting, every }) with times in whole µs, lasting shorter than every (write ms(200), seconds(1)), got ${lasting} and ${every}.`,
    )
  const points = [
    { at: 0, rate },
    { at: lasting, rate },
    { at: lasting, rate: between },
    { at: every, rate: between },
  ]
  return { type: 'varying', period: every, points }
}

/**
 * Poisson arrivals that follow a daily curve: `rates` are evenly spaced over `day` µs (for example,
 * 24 hourly rates) and linearly interpolated. The day may be shortened to fit the run.
 */
export function daily(rates: readonly number[], day: Micros): Arrivals {
  is.list(is.number({ min: 0 }))(rates, 'rates of daily(rates, day)')
  for (const rate of rates) checkRate(rate, 'rates of daily(rates, day)', 0)
  if (!Number.isSafeInteger(day) || day < rates.length || !rates.some((rate) => rate > 0))
    throw invalid(
      `Expected daily(rates, day) with rates of which one is above 0, and a day in whole µs (write minutes(1)), got ${JSON.stringify(rates)} and ${day}.`,
    )
  const points = [...rates, rates[0]!].map((rate, hour) => ({
    at: Math.round((hour * day) / rates.length),
    rate,
  }))
  return { type: 'varying', period: day, points }
}

/** The check for an option that takes `Arrivals`. */
export const checkArrivals = (fallback?: Arrivals): is.Check<Arrivals> =>
  is.satisfying<Arrivals>(
    'arrivals, such as poisson(100)',
    ({ type }) => ['even', 'poisson', 'varying'].includes(type),
    fallback,
  )

/** Draws the time of the arrival after the one at `last`, in µs. */
export function nextArrival(arrivals: Arrivals, last: Micros, random: Random): Micros {
  switch (arrivals.type) {
    case 'even':
      return nextEvenArrival(arrivals.rate, last)
    case 'poisson':
      return last + Math.round((sampleExponential(random.bits()) * 1_000_000) / arrivals.rate)
    case 'varying':
      return nextVaryingArrival(
        arrivals.points,
        arrivals.period,
        last,
        sampleExponential(random.bits()) * 1_000_000,
      )
    default:
      return arrivals satisfies never
  }
}

/** Computed from time 0, so that rounding errors do not accumulate. */
function nextEvenArrival(rate: number, last: Micros): Micros {
  for (let count = Math.floor(((last + 0.5) * rate) / 1_000_000) + 1; ; count++) {
    const at = Math.round((count * 1_000_000) / rate)
    if (at > last) return at
  }
}

/**
 * Inverse transform sampling: finds the time at which the integral of the rate reaches
 * `targetArea`, in arrivals per second × µs.
 */
function nextVaryingArrival(
  points: readonly RatePoint[],
  period: Micros,
  last: Micros,
  targetArea: number,
): Micros {
  let periodStart = last - (last % period)
  let remaining = targetArea
  const periodArea = integrateRate(points)
  for (let from = last - periodStart; ; from = 0) {
    if (from === 0 && remaining > periodArea) {
      const periods = Math.floor(remaining / periodArea)
      periodStart += periods * period
      remaining -= periods * periodArea
    }
    for (let index = 1; index < points.length; index++) {
      const a = points[index - 1]!
      const b = points[index]!
      // A step has zero width.
      if (b.at <= from || b.at === a.at) continue
      const slope = (b.rate - a.rate) / (b.at - a.at)
      const start = Math.max(a.at, from)
      const rate = a.rate + slope * (start - a.at)
      const area = ((rate + b.rate) / 2) * (b.at - start)
      // Rounding can make the discriminant slightly negative where the rate falls to zero.
      if (remaining < area) {
        const after =
          (2 * remaining) / (rate + Math.sqrt(Math.max(0, rate * rate + 2 * slope * remaining)))
        return periodStart + Math.min(b.at, Math.round(start + after))
      }
      remaining -= area
    }
    periodStart += period
  }
}

function integrateRate(points: readonly RatePoint[]): number {
  let area = 0
  for (let index = 1; index < points.length; index++) {
    const a = points[index - 1]!
    const b = points[index]!
    area += ((a.rate + b.rate) / 2) * (b.at - a.at)
  }
  return area
}

/** @param min 0 if a zero rate is allowed. */
function checkRate(rate: number, where: string, min: 0 | 1): number {
  if (!(typeof rate === 'number' && rate >= 0 && rate <= 1_000_000) || (min > 0 && rate === 0))
    throw invalid(
      `Expected ${where} to be a number of arrivals a second, ${min > 0 ? 'above 0' : '0 or more'} and at most a million, got ${String(rate)}.`,
    )
  return rate
}
