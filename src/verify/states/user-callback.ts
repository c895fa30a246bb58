import { UsageError } from '../../simulator/kernel/errors.ts'

/**
 * Calls a user's property or condition during model checking.
 * @throws UsageError, naming it, if it throws.
 */
export function callPredicate<Result>(name: string, predicate: () => Result): Result {
  try {
    return predicate()
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `Expected '${name}' to return a result for every state, but it threw ${String(error)}; it must accept any state that a handler leaves, and the restart state of a crashed node.`,
      { cause: error },
    )
  }
}
