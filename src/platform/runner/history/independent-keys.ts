import { quoteValue } from '../../../simulator/checkers/formats/form.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import type { HistoryVerdict } from '../../../simulator/properties/history/history-property.ts'
import type { CheckerHooks, ParsedHistory } from './history-checker.ts'

export interface KeyVerdict extends HistoryVerdict {
  /** Whether it is unknown only because the operations could not have shown a violation. */
  readonly isVacuous?: boolean
}

/**
 * Checks each independent key's transactions separately, as `jepsen.independent` does. Registers of
 * the same name under different keys are unrelated. A test usually ends with keys that it has
 * barely used, so vacuous keys make the verdict unknown only if there are no others.
 */
export function checkEachKey(
  history: ParsedHistory,
  hooks: CheckerHooks,
  check: (operations: ParsedHistory, hooks: CheckerHooks) => KeyVerdict,
): HistoryVerdict {
  const byKey = groupBy(history, ({ input }): unknown => input.key ?? '')
  if (byKey.size <= 1) {
    const { verdict, explanation, details } = check(history, hooks)
    return { verdict, explanation, details }
  }

  let undecided: HistoryVerdict | undefined
  const vacuous: HistoryVerdict[] = []
  for (const [key, operations] of byKey) {
    const result = check(operations, {
      ...hooks,
      onEarlyVerdict: (early) => hooks.onEarlyVerdict(addKey(key, early)),
    })
    if (result.verdict === 'invalid') return addKey(key, result)
    if (result.isVacuous) vacuous.push(addKey(key, result))
    else if (result.verdict === 'unknown') undecided ??= addKey(key, result)
  }
  if (undecided !== undefined) return undecided
  if (vacuous.length === byKey.size) return vacuous[0]!
  const caveat =
    vacuous.length === 0 ? '' : ` ${vacuous.length} of them could not have shown a violation.`
  const explanation = `The history of each of the ${byKey.size} independent keys is valid.${caveat}`
  return { verdict: 'valid', explanation, details: {} }
}

function addKey(key: unknown, { verdict, explanation, details }: HistoryVerdict): HistoryVerdict {
  return {
    verdict,
    explanation: `Independent key ${quoteValue(key)}: ${explanation}`,
    details: { ...details, key },
  }
}
