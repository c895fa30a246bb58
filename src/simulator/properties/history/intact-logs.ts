import {
  checkLogOptions,
  findLogAnomalies,
  formatAnomalies,
  type LogOptions,
} from '../../checkers/logs/check.ts'
import { warnOfAlteredWrites } from '../assumption-warnings.ts'
import type { Property } from '../property.ts'
import { createHistoryProperty } from './history-property.ts'

/**
 * A history property for clients that send to and poll Kafka-style logs: each offset has one value,
 * all clients see the same order, no acknowledged record is lost, and no consumer skips a record.
 * The anomalies are those of Jepsen's kafka workload.
 */
export function intactLogs(options: LogOptions = {}): Property {
  checkLogOptions(options, 'intactLogs()')
  const property: Property = createHistoryProperty(
    'intact logs',
    (history, isCutShort) => {
      const { verdict, anomalies, cited } = findLogAnomalies(
        history,
        // A run that stopped early skipped the final reads of each log, which `drained` promises.
        isCutShort ? { ...options, drained: false } : options,
      )
      warnOfAlteredWrites(property, history)
      return {
        verdict,
        messages: formatAnomalies(anomalies.filter(({ forbidden }) => forbidden)),
        cited,
      }
    },
    { hasSessions: true },
  )
  return property
}
