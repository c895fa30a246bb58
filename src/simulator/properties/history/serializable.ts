import type { History } from '../../checkers/history.ts'
import {
  findSufficientRequirement,
  type IsolationOptions,
  isolationChecks,
} from '../../checkers/isolation/check.ts'
import {
  type ConsistencyModel,
  parseConsistencyModel,
} from '../../checkers/isolation/consistency-model.ts'
import { PROCESS } from '../../checkers/isolation/graph/dependency-graph.ts'
import { checkListAppend } from '../../checkers/isolation/lists/list-append.ts'
import {
  checkReadWriteRegister,
  registerChecks,
} from '../../checkers/isolation/registers/read-write-register.ts'
import { UsageError } from '../../kernel/errors.ts'
import * as is from '../../options/checks.ts'
import { warnOfAlteredWrites } from '../assumption-warnings.ts'
import type { Property } from '../property.ts'
import { createHistoryProperty } from './history-property.ts'

interface SerializableOptions extends Omit<IsolationOptions, 'level'> {
  /**
   * The consistency model that the transactions must satisfy.
   * @defaultValue `'serializable'`
   */
  readonly level?: ConsistencyModel
}

const checkers = { 'list-append': checkListAppend, 'rw-register': checkReadWriteRegister }

/**
 * A history property: the transactions show no anomaly that the level forbids (Adya 1999; Kingsbury
 * & Alvaro 2020). The property is named after its level.
 *
 * A run in which no transactions conflict counts as vacuous. Written values must be unique: a run
 * that repeats one leaves the test undecided, and the model checker refuses it.
 *
 * @example
 * serializable('list-append', { level: 'snapshot-isolation' })
 */
export function serializable(
  kind: keyof typeof checkers,
  rawOptions: SerializableOptions = {},
): Property {
  is.oneOf(Object.keys(checkers))(kind, 'the first argument of serializable()')
  const checks = kind === 'rw-register' ? registerChecks : isolationChecks
  const { level = 'serializable', ...options } = is.options<SerializableOptions>(checks)(
    rawOptions,
    'serializable()',
  )
  const { order } = findSufficientRequirement(parseConsistencyModel(level))
  const check = (history: History) => {
    const result = checkers[kind](history, { ...options, level })
    warnOfAlteredWrites(property, history)
    return result
  }
  // The check uses only the real-time order of operations, which the model checker preserves.
  const property: Property = createHistoryProperty(
    level,
    (history) => {
      const { verdict, judged, complete, reason, anomalies, needsInitial } = check(history)
      if (needsInitial)
        throw new UsageError(`Expected '${level}' to know the initial values. ${reason}`)
      const worst = anomalies.find(({ forbidden }) => forbidden)
      return {
        verdict,
        messages: worst ? [reason, worst.explanation] : [reason],
        isUndecided: verdict === 'unknown' && history.length > 0 && !complete,
        uncheckableReason: !judged && reason,
      }
    },
    // Real-time order includes session order, whatever the processes are called.
    { hasSessions: order === PROCESS },
  )
  return {
    ...property,
    // Returns the data for a diagram of the anomalies.
    depict(history) {
      const { anomalies } = check(history)
      const indexByInvocation = new Map(history.map(({ invoked }, index) => [invoked, index]))
      const cycles = anomalies
        .filter(({ forbidden }) => forbidden)
        .map(({ name, explanation, operations, cycle }) => ({
          name,
          explanation,
          operations: operations.map(({ invoked }) => indexByInvocation.get(invoked)!),
          dependencies: cycle,
        }))
      return { linearizations: [], cycles }
    },
  }
}
