import { UsageError } from '../../kernel/errors.ts'

/** What a property or a condition says. @throws UsageError, naming it, when it throws instead. */
export function asked<Said>(name: string, ask: () => Said): Said {
  try {
    return ask()
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `Expected '${name}' to answer for every state, but it threw ${String(error)}; states can be anything a handler leaves, and nodes that are down count with what a restart would begin with.`,
      { cause: error },
    )
  }
}
