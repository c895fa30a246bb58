import {
  checkOrderedSequentialOptions,
  findOrderViolations,
  type OrderedSequentialOptions,
} from '../../checkers/ordered-sequential/check.ts'
import type { Property } from '../property.ts'
import { createHistoryProperty } from './history-property.ts'

/**
 * A history property for ZooKeeper's guarantee, ordered sequential consistency: writes are
 * linearizable, and reads may be stale but never go back in time. Each response must be
 * `{ zxid, value }`, where `zxid` is its position in the write order.
 */
export function orderedSequential(options: OrderedSequentialOptions = {}): Property {
  checkOrderedSequentialOptions(options, 'orderedSequential()')
  return createHistoryProperty(
    'ordered sequential consistency',
    (history) => {
      const { verdict, examples, cited } = findOrderViolations(history, options)
      return { verdict, messages: examples, cited }
    },
    { hasSessions: true },
  )
}
