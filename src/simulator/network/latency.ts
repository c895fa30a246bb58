import { exp } from '../kernel/exponential.ts'
import { sampleExponential } from '../kernel/logarithm.ts'
import { normalQuantile } from '../kernel/normal-quantile.ts'
import type { PerMillion } from '../kernel/probability.ts'
import { deriveDraw } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import { invalidValue, locate } from '../options/messages.ts'

/** A distribution of one-way message latency, as plain data. */
export type Latency =
  | { readonly type: 'constant'; readonly latency: Micros }
  | { readonly type: 'uniform'; readonly min: Micros; readonly max: Micros }
  | { readonly type: 'exponential'; readonly min: Micros; readonly mean: Micros }
  | {
      readonly type: 'logNormal'
      readonly median: Micros
      readonly sigma: number
      /** Longer latencies are shortened to this. */
      readonly max?: Micros
    }
  | {
      readonly type: 'bimodal'
      /** The common distribution. */
      readonly usual: Latency
      readonly tail: Latency
      /** The probability of drawing from `tail` instead. */
      readonly rarely: PerMillion
    }

// Validators for the fields of a latency. The tag `type` has already selected the variant.
const time = is.time({ min: 0 })
const sigma = is.satisfying<number>(
  'between 0 and 5',
  (value) => Number.isFinite(value) && value >= 0 && value <= 5,
)
const rarely = is.satisfying<number>(
  'a probability in millionths (write percent(1) or oneIn(100))',
  (value) => Number.isFinite(value) && value >= 0 && value <= 1_000_000,
)
const type = is.anything

const checkFields = is.variants<Latency, 'type'>('type', {
  constant: is.options({ type, latency: time }, ['latency']),
  uniform: is.options({ type, min: time, max: time }, ['min', 'max']),
  exponential: is.options({ type, min: time, mean: time }, ['min', 'mean']),
  logNormal: is.options({ type, median: time, sigma, max: time }, ['median', 'sigma']),
  bimodal: is.options({ type, usual: checkLatency, tail: checkLatency, rarely }, [
    'usual',
    'tail',
    'rarely',
  ]),
})

/**
 * A fixed latency in µs.
 * @example
 * network: { latency: constant(ms(2)) }
 */
export const constant = (latency: Micros): Latency =>
  checkLatency({ type: 'constant', latency }, 'constant')

/**
 * A latency drawn uniformly from `min` to `max` µs, inclusive.
 * @example
 * network: { latency: uniform(ms(1), ms(5)) }
 */
export const uniform = (min: Micros, max: Micros): Latency =>
  checkLatency({ type: 'uniform', min, max }, 'uniform')

/**
 * A latency of `min` (0 by default) plus an exponential delay. `mean` is the mean of the total.
 * Both are in µs.
 * @example
 * network: { latency: exponential({ min: ms(1), mean: ms(5) }) }
 */
export function exponential(options: { min?: Micros; mean: Micros }): Latency {
  const fields = is.settings({ min: is.time({ default: 0, min: 0 }), mean: time })(
    options,
    'exponential()',
  )
  return checkLatency({ type: 'exponential', ...fields }, 'exponential')
}

/**
 * A log-normal latency. `median` is in µs, and `sigma` is the standard deviation of the logarithm
 * (0.5 by default). Latencies above `max` µs, if it is given, are shortened to it.
 * @example
 * network: { latency: logNormal({ median: ms(10), sigma: 0.8 }) }
 */
export function logNormal(options: { median: Micros; sigma?: number; max?: Micros }): Latency {
  is.options({ median: time, sigma, max: time }, ['median'])(options, 'logNormal()')
  const { median, max } = options
  return checkLatency(
    { type: 'logNormal', median, sigma: options.sigma ?? 0.5, ...(max !== undefined && { max }) },
    'logNormal',
  )
}

/**
 * A mixture that draws from `tail` with probability `rarely` (parts per million), and otherwise
 * from `usual`.
 * @example
 * bimodal({ usual: constant(ms(1)), tail: uniform(ms(50), ms(500)), rarely: percent(1) })
 */
export function bimodal(options: { usual: Latency; tail: Latency; rarely: PerMillion }): Latency {
  const fields = is.settings({ usual: checkLatency, tail: checkLatency, rarely })(
    options,
    'bimodal()',
  )
  return { type: 'bimodal', ...fields }
}

/** Returns the least and greatest value of a latency in µs. The greatest may be infinite. */
export function getLatencyRange(latency: Latency): [min: Micros, max: Micros] {
  switch (latency.type) {
    case 'constant':
      return [latency.latency, latency.latency]
    case 'uniform':
      return [latency.min, latency.max]
    case 'exponential':
      return [latency.min, Infinity]
    case 'logNormal':
      return [Math.min(1, latency.max ?? 1), latency.max ?? Infinity]
    case 'bimodal': {
      const bounds = [...getLatencyRange(latency.usual), ...getLatencyRange(latency.tail)]
      return [Math.min(...bounds), Math.max(...bounds)]
    }
  }
}

/** Returns a latency's median in µs; for a bimodal one, the median of its usual part. */
export function getTypicalLatency(latency: Latency): Micros {
  if (latency.type === 'bimodal') return getTypicalLatency(latency.usual)
  if (latency.type === 'logNormal') return latency.median
  // The sampler maps a uniform 32-bit draw to a latency, so the midpoint gives the median.
  return createLatencySampler(latency)(0x8000_0000)
}

/** Turns 32 random bits into a latency in µs. */
export type LatencySampler = (bits: number) => Micros

/** Creates a sampler, a pure function of its random bits. `depth` counts the enclosing mixtures. */
export function createLatencySampler(latency: Latency, depth = 0): LatencySampler {
  switch (latency.type) {
    case 'constant':
      return () => latency.latency
    case 'uniform': {
      const { min } = latency
      const scale = (latency.max - min + 1) / 4_294_967_296
      return (bits) => min + Math.floor(bits * scale)
    }
    case 'exponential': {
      const { min } = latency
      const mean = latency.mean - min
      return (bits) => min + Math.round(mean * sampleExponential(bits))
    }
    case 'logNormal': {
      const { median, sigma, max = Infinity } = latency
      return (bits) =>
        Math.min(
          max,
          Math.round(median * exp(sigma * normalQuantile((bits + 0.5) / 4_294_967_296))),
        )
    }
    case 'bimodal': {
      const usual = createLatencySampler(latency.usual, depth + 1)
      const tail = createLatencySampler(latency.tail, depth + 1)
      // Scales parts per million to the range of a 32-bit draw: 2³² / 10⁶.
      const threshold = latency.rarely * 4294.967296
      // Use different derived draws at each depth, because a nested mixture may receive the same
      // bits. The offset 11 is arbitrary, but stored plans depend on it.
      const drawIndex = 11 + 2 * depth
      return (bits) =>
        deriveDraw(bits, drawIndex) >>> 0 < threshold
          ? tail(deriveDraw(bits, drawIndex + 1) >>> 0)
          : usual(bits)
    }
    default:
      return latency satisfies never
  }
}

/** The check for a latency distribution, which may come from hand-written JSON. */
export function checkLatency(value: unknown, where: string): Latency {
  if (!is.isObject(value))
    throw invalidValue(where, 'a distribution, such as uniform(ms(1), ms(5))', value)
  const latency = checkFields(value, where)
  if (latency.type === 'uniform' && latency.max < latency.min)
    throw invalidValue(locate(where, 'max'), `at least min (${latency.min} µs)`, latency.max)
  if (latency.type === 'exponential' && latency.mean < latency.min)
    throw invalidValue(locate(where, 'mean'), `at least min (${latency.min} µs)`, latency.mean)
  if (latency.type === 'logNormal' && (latency.max ?? Infinity) < latency.median)
    throw invalidValue(locate(where, 'max'), `at least median (${latency.median} µs)`, latency.max)
  if (
    latency.type === 'logNormal' &&
    !Number.isSafeInteger(createLatencySampler(latency)(4_294_967_295))
  )
    throw invalidValue(
      locate(where, 'sigma'),
      'smaller, as the longest latencies would be centuries with that median',
      latency.sigma,
    )
  return latency
}
