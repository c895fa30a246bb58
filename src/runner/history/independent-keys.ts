import { quoteValue } from '../../checkers/formats/form.ts'
import type { HistoryVerdict } from '../../checkers/history-verdict.ts'
import type { HistoryChecker } from './history-checker.ts'

type ParsedHistory = Parameters<HistoryChecker>[0]

/**
 * Wraps a checker of transactions so that it checks each independent key's operations separately,
 * as `jepsen.independent` does. Registers of the same name under different keys are unrelated.
 */
export function checkEachKey(check: HistoryChecker): HistoryChecker {
  return (history, hooks) => {
    const byKey = new Map<unknown, ParsedHistory[number][]>()
    for (const operation of history) {
      const key = operation.input.key ?? ''
      if (!byKey.has(key)) byKey.set(key, [])
      byKey.get(key)!.push(operation)
    }
    if (byKey.size <= 1) return check(history, hooks)

    let undecided: HistoryVerdict | undefined
    for (const [key, operations] of byKey) {
      const result = addKey(
        key,
        check(operations, {
          ...hooks,
          onEarlyVerdict: (early) => hooks.onEarlyVerdict(addKey(key, early)),
        }),
      )
      if (result.verdict === 'invalid') return result
      if (result.verdict === 'unknown') undecided ??= result
    }
    const explanation = `The history of each of the ${byKey.size} independent keys is valid.`
    return undecided ?? { verdict: 'valid', explanation, details: {} }
  }
}

function addKey(key: unknown, { verdict, explanation, details }: HistoryVerdict): HistoryVerdict {
  return {
    verdict,
    explanation: `Independent key ${quoteValue(key)}: ${explanation}`,
    details: { ...details, key },
  }
}
