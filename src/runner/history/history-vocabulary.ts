import type { ReadOperation } from '../../checkers/formats/drains.ts'
import { quoted } from '../../checkers/formats/form.ts'
import type { History } from '../../checkers/history.ts'
import { UsageError } from '../../kernel/errors.ts'
import { didYouMean } from '../../kernel/nearest.ts'

/** The words that a model has for its operations. */
export interface Vocabulary {
  readonly functions: readonly string[]
  /** Of what transactions consist. */
  readonly microOperations?: readonly string[]
  /** For some functions, what their argument must be. */
  readonly argumentRules?: Readonly<
    Record<string, readonly [expected: string, isValid: (value: unknown) => boolean]>
  >
}

/** What recorders of histories call the same: Porcupine and course labs, Knossos, and queues and locks of many kinds. */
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

/** The history in the words of the model. @throws UsageError for an operation that the model does not have. */
export function inWordsOf(
  model: string,
  { functions, microOperations, argumentRules }: Vocabulary,
  history: History<ReadOperation, unknown>,
): History<ReadOperation, unknown> {
  const word = (f: string, words: readonly string[], process: string): string => {
    if (words.includes(f)) return f
    const plain = f.toLowerCase()
    const found = words.find((each) => each === plain || synonyms[plain]?.includes(each))
    if (found !== undefined) return found
    throw new UsageError(
      `expected operations of ${model} (${words.join(', ')}), got ${f} by process ${process}.${didYouMean(f, words)}`,
    )
  }
  const inWords = (transaction: unknown, process: string): unknown =>
    Array.isArray(transaction)
      ? transaction.map((micro: unknown) =>
          Array.isArray(micro) && typeof micro[0] === 'string'
            ? [word(micro[0], microOperations!, process), ...micro.slice(1)]
            : micro,
        )
      : transaction
  return history.map((operation) => {
    const { input, output, process } = operation
    // Jepsen's long-fork and multi-register tests call a transaction a read or a write.
    const isTransaction = microOperations?.includes('r') && (input.f === 'read' || input.f === 'write')
    const f = isTransaction && Array.isArray(input.value) ? 'txn' : word(input.f, functions, process)
    const [expected, isValid] = argumentRules?.[f] ?? []
    if (isValid?.(input.value) === false)
      throw new UsageError(
        `expected the value of ${f} to be ${expected}, got ${quoted(input.value)} by process ${process}.`,
      )
    if (microOperations !== undefined) {
      const value = inWords(input.value, process)
      // The reader leaves out a completion that repeats its invocation.
      const result = f === 'txn' ? (output ?? input.value) : output
      return {
        ...operation,
        input: { ...input, f, value },
        ...('output' in operation && { output: inWords(result, process) }),
      }
    }
    return f === input.f ? operation : { ...operation, input: { ...input, f } }
  })
}
