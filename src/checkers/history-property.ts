import type { History } from './history.ts'
import type { Property } from './property.ts'

export interface HistoryCheckResult {
  /** `unknown` if the history could not have revealed a violation. */
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** One message per violation. */
  readonly messages: readonly string[]
}

/**
 * Wraps a history check that needs no step limit as a property. `isCutShort` is true if the run
 * stopped before the scenario's end.
 */
export function createHistoryProperty(
  name: string,
  check: (history: History, isCutShort?: boolean) => HistoryCheckResult,
): Property {
  const toViolation = ({ verdict, messages }: HistoryCheckResult) =>
    verdict === 'invalid' ? messages.join('\n') : null
  return {
    name,
    type: 'history',
    kinds: [],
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
        exercised: () => checkedOperationCount,
      }
    },
  }
}
