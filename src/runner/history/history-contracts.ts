import type { ReadOperation } from '../../checkers/formats/drains.ts'
import type { History } from '../../checkers/history.ts'
import type { Judgement } from '../../checkers/judgement.ts'
import { LOG_ANOMALIES, type LogAnomalyName } from '../../checkers/logs/anomalies.ts'
import { checkLogs, wordsOfAnomalies } from '../../checkers/logs/check.ts'
import { checkOrderedSequential } from '../../checkers/ordered-sequential/check.ts'
import { checkConvergence } from '../../checkers/replicas/check-convergence.ts'
import { UsageError } from '../../kernel/errors.ts'
import { didYouMean } from '../../kernel/nearest.ts'
import { inWordsOf } from './history-vocabulary.ts'

/** What may be said of a contract besides its name. */
export interface ContractQuestion {
  /** As it was read from the command line. */
  readonly initial: unknown
  readonly assume: readonly string[]
}

export interface Contract {
  /** The options of the command line that it takes. */
  readonly takes: readonly ('initial' | 'assume')[]
  /** @throws UsageError for what can't be assumed. */
  judge(question: ContractQuestion): (history: History<ReadOperation, unknown>) => Judgement
}

/** What systems promise to their clients, by the names of the command line. */
export const contracts: Readonly<Record<string, Contract>> = {
  kafka: {
    takes: ['assume'],
    judge({ assume }) {
      const known = ['drained', ...Object.keys(LOG_ANOMALIES)]
      for (const name of assume)
        if (!known.includes(name))
          throw new UsageError(
            `Expected --assume with --model kafka to be drained, or anomalies that may be (${Object.keys(LOG_ANOMALIES).join(', ')}), got '${name}'.${didYouMean(name, known)}`,
          )
      const options = {
        drained: assume.includes('drained'),
        allow: assume.filter((name) => name !== 'drained') as LogAnomalyName[],
      }
      const functions = ['send', 'poll', 'txn', 'assign', 'subscribe', 'crash', 'debug-topic-partitions']
      return (history) => {
        const words = { functions, microOperations: ['send', 'poll'] }
        const { verdict, anomalies } = checkLogs(inWordsOf('kafka', words, history), options)
        return {
          verdict,
          explanation: explanationOf(verdict, wordsOfAnomalies(anomalies)),
          details: { anomalies },
        }
      }
    },
  },
  zookeeper: {
    takes: ['initial'],
    judge:
      ({ initial }) =>
      (history) => {
        const functions = ['read', 'write', 'cas', 'multi', 'sync']
        const { verdict, examples, count } = checkOrderedSequential(
          inWordsOf('zookeeper', { functions }, history),
          { initial },
        )
        return { verdict, explanation: explanationOf(verdict, examples), details: { count } }
      },
  },
  convergence: { takes: [], judge: () => checkConvergence },
}

function explanationOf(verdict: Judgement['verdict'], found: readonly string[]): string {
  if (verdict === 'unknown')
    return ['Nobody read anything, so this history could not have shown a violation.', ...found].join('\n')
  return verdict === 'valid' ? ['The contract was kept.', ...found].join('\n') : found.join('\n')
}
