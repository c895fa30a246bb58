import { isThenable } from '../node/step.ts'
import { formatValue, invalid } from '../options/messages.ts'

/**
 * Evaluates a user's filter, whose result may be any truthy value, such as a field that is set.
 * @throws UsageError for a result that is truthy by accident: a promise, a function that was not
 *   called, or a list without a match, as from `filter` or `map` in place of `some`.
 */
export function evaluateFilter(name: string, filter: () => unknown): boolean {
  const result = filter()
  const isSuspect = Array.isArray(result)
    ? result.every((item) => item === false)
    : typeof result === 'function' || isThenable(result)
  // A value that the filter only reads is the same on a second call.
  if (isSuspect && filter() !== result)
    throw invalid(
      `Expected ${name} to be synchronous and return true or false, got ${formatValue(result)}, which counts as true.`,
    )
  return Boolean(result)
}
