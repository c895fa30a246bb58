import { PredicateError, UsageError } from '../../../simulator/kernel/errors.ts'
import { isThenable } from '../../../simulator/node/step.ts'

/**
 * Calls a user's property or condition during model checking.
 * @throws UsageError, naming it, if it throws or returns a promise.
 */
export function callPredicate<Result>(name: string, predicate: () => Result): Result {
  try {
    const result = predicate()
    if (!isThenable(result)) return result
    throw new UsageError(`Expected '${name}' to be synchronous, but it returned a promise.`)
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new PredicateError(
      `Expected '${name}' to return a result for every state, but it threw ${String(error)}; it must accept any state that a handler leaves, and the restart state of a crashed node.`,
      { cause: error },
    )
  }
}
