import type { History } from './history.ts'
import { type Property, undecided } from './property.ts'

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
  /** Whether the check ran out of its budget before a verdict. */
  readonly isUndecided?: boolean
}

/**
 * Turns a check of the client history into a property. The check must be fast, since it has no step
 * limit. `isCutShort` is true if the run stopped before the scenario's end.
 */
export function createHistoryProperty(
  name: string,
  check: (history: History, isCutShort?: boolean) => HistoryCheckResult,
): Property {
  const toViolation = ({ verdict, messages, isUndecided }: HistoryCheckResult) =>
    verdict === 'invalid' ? messages.join('\n') : isUndecided ? undecided : null
  return {
    name,
    type: 'history',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    // The model checker's form of the property: `judge` returns a violation message or `null`.
    rule: { type: 'history', judge: (history) => toViolation(check(history)) },
    monitor() {
      let checkedOperationCount = 0
      return {
        ended({ history, isCutShort }) {
          const result = check(history, isCutShort)
          if (result.verdict !== 'unknown')
            checkedOperationCount = history.filter(({ outcome }) => outcome === 'ok').length
          return toViolation(result)
        },
        // The number of completed operations that were checked; 0 marks the run as vacuous.
        exercised: () => checkedOperationCount,
      }
    },
  }
}
