// Checks externally recorded histories against the guarantees of specific systems.

import { quoteValue } from '../../../simulator/checkers/formats/form.ts'
import { LOG_ANOMALIES, type LogAnomalyName } from '../../../simulator/checkers/logs/anomalies.ts'
import { checkLogs, formatAnomalies } from '../../../simulator/checkers/logs/check.ts'
import { checkOrderedSequential } from '../../../simulator/checkers/ordered-sequential/check.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { didYouMean, parseName } from '../../../simulator/kernel/nearest.ts'
import type { HistoryVerdict } from '../../../simulator/properties/history/history-property.ts'
import { checkConvergence } from '../../../simulator/properties/replicas/check-convergence.ts'
import type { ParsedHistory } from './history-checker.ts'

/** Command-line options that parameterize a contract. */
interface ContractOptions {
  /** The parsed value of `--initial`. */
  readonly initial: unknown
  /** The values of `--assume`. */
  readonly assume: readonly string[]
}

/** The client-visible guarantees of one system. */
export interface Contract {
  readonly supportedOptions: readonly ('initial' | 'assume')[]
  /** @throws UsageError for an unknown assumption. */
  createChecker(options: ContractOptions): (history: ParsedHistory) => HistoryVerdict
}

/** The client-visible guarantees of specific systems, keyed by `--model` name. */
export const contracts: Readonly<Record<string, Contract>> = {
  kafka: {
    supportedOptions: ['assume'],
    createChecker({ assume }) {
      // `drained` asserts that consumers polled every partition to its end before the history
      // ended.
      const known = ['drained', ...Object.keys(LOG_ANOMALIES)]
      for (const name of assume)
        parseName(
          name,
          known,
          `--assume with --model kafka to be drained, or anomalies to allow (${Object.keys(LOG_ANOMALIES).join(', ')})`,
        )
      const options = {
        drained: assume.includes('drained'),
        allow: assume.filter((name) => name !== 'drained') as LogAnomalyName[],
      }
      const functions = [
        'send',
        'poll',
        'txn',
        'assign',
        'subscribe',
        'crash',
        'debug-topic-partitions',
      ]
      return (history) => {
        const vocabulary = { functions, microOperations: ['send', 'poll'] }
        const { verdict, anomalies } = checkLogs(
          normalizeHistory('kafka', vocabulary, history),
          options,
        )
        return {
          verdict,
          explanation: formatExplanation(verdict, formatAnomalies(anomalies)),
          details: { anomalies },
        }
      }
    },
  },
  zookeeper: {
    supportedOptions: ['initial'],
    createChecker:
      ({ initial }) =>
      (history) => {
        const functions = ['read', 'write', 'cas', 'multi', 'sync']
        const { verdict, examples, count } = checkOrderedSequential(
          normalizeHistory('zookeeper', { functions }, history),
          { initial },
        )
        return { verdict, explanation: formatExplanation(verdict, examples), details: { count } }
      },
  },
  convergence: { supportedOptions: [], createChecker: () => checkConvergence },
}

function formatExplanation(
  verdict: HistoryVerdict['verdict'],
  findings: readonly string[],
): string {
  const headings = {
    unknown: ['There were no reads, so this history could not have shown a violation.'],
    valid: ['The history satisfies the contract.'],
    invalid: [],
  }
  return [...headings[verdict], ...findings].join('\n')
}

/** The operation names that a model accepts. */
export interface Vocabulary {
  readonly functions: readonly string[]
  /** Names of the operations allowed inside a transaction. */
  readonly microOperations?: readonly string[]
  /** Argument validators, by function name. */
  readonly argumentRules?: Readonly<
    Record<string, readonly [expected: string, isValid: (value: unknown) => boolean]>
  >
}

/**
 * Alternative operation names used by Porcupine, course labs, Knossos and various queue and lock
 * tests.
 */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  get: ['read'],
  put: ['write'],
  set: ['write'],
  enq: ['enqueue'],
  deq: ['dequeue'],
  lock: ['acquire'],
  unlock: ['release'],
  read: ['r'],
  write: ['w'],
}

/**
 * Translates the names (`f`) of a parsed history's operations to the model's.
 * @throws UsageError for an operation that the model does not have.
 */
export function normalizeHistory(
  model: string,
  { functions, microOperations, argumentRules }: Vocabulary,
  history: ParsedHistory,
): ParsedHistory {
  const normalizeName = (f: string, allowed: readonly string[], process: string): string => {
    if (allowed.includes(f)) return f
    const lowerCase = f.toLowerCase()
    const found = allowed.find((name) => name === lowerCase || synonyms[lowerCase]?.includes(name))
    if (found !== undefined) return found
    throw new UsageError(
      `expected operations of ${model} (${allowed.join(', ')}), got ${f} by process ${process}.${didYouMean(f, allowed)}`,
    )
  }
  const normalizeTransaction = (transaction: unknown, process: string): unknown =>
    Array.isArray(transaction)
      ? transaction.map((micro: unknown) =>
          Array.isArray(micro) && typeof micro[0] === 'string'
            ? [normalizeName(micro[0], microOperations!, process), ...micro.slice(1)]
            : micro,
        )
      : transaction
  return history.map((operation) => {
    const { input, output, process } = operation
    // Jepsen's long-fork and multi-register tests call a transaction a read or a write.
    const isTransaction =
      microOperations?.includes('r') && (input.f === 'read' || input.f === 'write')
    const f =
      isTransaction && Array.isArray(input.value)
        ? 'txn'
        : normalizeName(input.f, functions, process)
    const [expected, isValid] = argumentRules?.[f] ?? []
    if (isValid?.(input.value) === false)
      throw new UsageError(
        `expected the value of ${f} to be ${expected}, got ${quoteValue(input.value)} by process ${process}.`,
      )
    if (microOperations !== undefined) {
      const value = normalizeTransaction(input.value, process)
      // The history reader omits a completion's value if it equals the invocation's.
      const result = f === 'txn' ? (output ?? input.value) : output
      return {
        ...operation,
        input: { ...input, f, value },
        ...('output' in operation && { output: normalizeTransaction(result, process) }),
      }
    }
    return f === input.f ? operation : { ...operation, input: { ...input, f } }
  })
}
