import type { History, Outcome } from '../../checkers/history.ts'
import { isObject } from '../../data/kind.ts'
import { RetainedValue } from '../../data/retained-value.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'

interface RecordedOperation {
  /** The logical process: the client's id, with `#n` appended after n indeterminate operations. */
  process: string
  input: unknown
  outcome: Outcome
  output?: unknown
  /** The positions of the invocation and the response in the history's total order. */
  invoked: number
  returned: number | null
  invokedAt: Micros
  returnedAt?: Micros
}

/**
 * A client. After each indeterminate operation it continues as a new logical process, as in Jepsen.
 */
interface Client {
  process: string
  /** Number of its operations that were left indeterminate. */
  indeterminateCount: number
  latest: RecordedOperation
}

/** Records the history of client invocations and responses. */
export class HistoryRecorder {
  private readonly operations: RecordedOperation[] = []
  /** The next position in the total order of invocations and responses. */
  private position = 0
  private readonly clients = new Map<string, Client>()
  private readonly freezes: boolean
  /** The inputs and outputs that are objects, which their client may go on to mutate. */
  private readonly retained: (readonly [number, 'input' | 'output', RetainedValue<object>])[] = []

  /**
   * @param freezes Whether to freeze completed operations, so that cloning need not copy them.
   */
  constructor(freezes = false) {
    this.freezes = freezes
  }

  /** How many operations were invoked. */
  get length(): number {
    return this.operations.length
  }

  /** How many operations have returned. */
  get returnCount(): number {
    return this.position - this.operations.length
  }

  /** Whether some client's latest operation has not returned. */
  get hasPendingOperation(): boolean {
    for (const { latest } of this.clients.values()) if (latest.returned === null) return true
    return false
  }

  /** Records an invocation by the client `id`, and returns the operation's index. */
  invoke(id: string, input: unknown, now: Micros): number {
    const client = this.clients.get(id)
    if (client?.latest.outcome === 'indeterminate')
      client.process = `${id}#${++client.indeterminateCount}`
    const operation = this.operations.length
    const recorded: RecordedOperation = {
      process: client?.process ?? id,
      input,
      outcome: 'indeterminate',
      invoked: this.position++,
      returned: null,
      invokedAt: now,
    }
    if (client === undefined)
      this.clients.set(id, { process: id, indeterminateCount: 0, latest: recorded })
    else client.latest = recorded
    this.operations.push(recorded)
    if (isObject(input)) this.retained.push([operation, 'input', new RetainedValue(input)])
    return operation
  }

  /** @throws UsageError when there is no such operation, or it has returned. */
  end(operation: number, outcome: 'ok' | 'failed', output: unknown, now: Micros): void {
    const recorded = this.operations[operation]
    if (!recorded)
      throw new UsageError(
        `Expected the number that ctx.invoke(…) gave, got ${operation}; ${this.operations.length} operations were invoked.`,
      )
    if (recorded.outcome !== 'indeterminate')
      throw new UsageError(
        `Expected ctx.complete or ctx.fail once for each operation, got it twice for operation ${operation} of ${recorded.process}.`,
      )
    recorded.outcome = outcome
    if (output !== undefined) recorded.output = output
    if (isObject(output)) this.retained.push([operation, 'output', new RetainedValue(output)])
    recorded.returned = this.position++
    recorded.returnedAt = now
    if (this.freezes) Object.freeze(recorded)
  }

  /** Restores the inputs and outputs that were mutated after they were recorded. */
  restoreValues(): void {
    const { operations } = this
    for (const [index, field, retained] of this.retained) {
      const value = retained.read()
      if (value !== operations[index]![field])
        operations[index] = { ...operations[index]!, [field]: value }
    }
  }

  /** Returns the live history, not a copy. */
  getHistory(): History {
    return this.operations
  }
}
