import { getClientName, type History } from '../../checkers/history.ts'
import { shortenLongLines } from '../../checkers/long-text.ts'
import { UsageError } from '../../kernel/errors.ts'
import { warnOfAssumption } from '../assumption-warnings.ts'
import { type Property, undecided } from '../property.ts'

/** The result of checking a whole history. */
export interface HistoryVerdict {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** Human-readable; may span several lines. */
  readonly explanation: string
  /** Machine-readable. */
  readonly details: Readonly<Record<string, unknown>>
}

export interface HistoryCheckResult {
  /** `unknown` if the history could not have revealed a violation. */
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** One message per violation. */
  readonly messages: readonly string[]
  /** The indexes in the history of the operations that the first violation names. */
  readonly cited?: readonly number[] | undefined
  /** Whether the check ran out of its budget before a verdict. */
  readonly isUndecided?: boolean
  /** Why the history is outside what the check supports, and how to fix that. */
  readonly uncheckableReason?: string | false
}

/**
 * Turns a check of the client history into a property. The check must be fast, since it has no step
 * limit. `isCutShort` is true if the run stopped before the scenario's end.
 * Set `hasSessions` if the check compares the successive operations of a process.
 */
export function createHistoryProperty(
  name: string,
  check: (history: History, isCutShort?: boolean) => HistoryCheckResult,
  { hasSessions = false } = {},
): Property {
  const toViolation = ({ verdict, messages, isUndecided }: HistoryCheckResult) =>
    verdict === 'invalid' ? shortenLongLines(messages.join('\n')) : isUndecided ? undecided : null
  const countChecked = (history: History, { verdict }: HistoryCheckResult) =>
    verdict === 'unknown' ? 0 : history.filter(({ outcome }) => outcome === 'ok').length
  // A client may start a new session after a timeout, as Jepsen's do, so this is only a warning.
  const checkWithSessions: typeof check = (history, isCutShort) => {
    const result = check(history, isCutShort)
    if (
      hasSessions &&
      result.verdict !== 'invalid' &&
      history.some(({ process }) => process.includes('#'))
    ) {
      const { verdict, messages } = check(
        history.map((operation) => ({ ...operation, process: getClientName(operation.process) })),
        isCutShort,
      )
      if (verdict === 'invalid')
        warnOfAssumption(
          property,
          'sessions',
          `holds only if a client starts a new session after an indeterminate operation, as after a crash; call ctx.fail for a read or poll that only timed out. Otherwise: ${messages.join(' ')}`,
        )
    }
    return result
  }
  const usage = { isExercised: false }
  const property: Property = {
    name,
    type: 'history',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    // The model checker's form of the property: `judge` returns a violation message or `null`.
    rule: {
      type: 'history',
      usage,
      judge(history) {
        const result = checkWithSessions(history)
        if (result.uncheckableReason)
          throw new UsageError(
            `Expected a history that can be checked for '${name}' under model checking, got one that cannot: ${result.uncheckableReason} Make clients write unique values.`,
          )
        usage.isExercised ||= countChecked(history, result) > 0
        return toViolation(result)
      },
    },
    cite: (history) => check(history).cited ?? [],
    monitor() {
      let checkedOperationCount = 0
      return {
        ended({ history, isCutShort }) {
          const result = checkWithSessions(history, isCutShort)
          if (result.uncheckableReason)
            warnOfAssumption(
              property,
              'unique-writes',
              `could not check a run, and may miss a lost update: ${result.uncheckableReason}`,
            )
          checkedOperationCount = countChecked(history, result)
          return toViolation(result)
        },
        // The number of completed operations that were checked; 0 marks the run as vacuous.
        exercised: () => checkedOperationCount,
      }
    },
  }
  return property
}
