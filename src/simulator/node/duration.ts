import type { Micros } from '../kernel/time.ts'
import { checkLatency, type Latency } from '../network/latency.ts'
import * as is from '../options/checks.ts'

/** How long work takes: a time in µs, or a distribution such as `exponential({ mean: ms(10) })`. */
export type Duration = Micros | Latency

/** The check for an option that is a `Duration`. */
export function checkDuration(fallback?: Duration): is.Check<Duration> {
  const checkTime = is.time({ min: 0 })
  return (given = fallback, where) => (is.isObject(given) ? checkLatency : checkTime)(given, where)
}
