import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import * as is from '../../options/checks.ts'
import type { Operation } from '../history.ts'
import { checkLinearizability } from '../linearizability/check.ts'
import { impossible, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { ValueInterner } from '../linearizability/value-interner.ts'
import { withDrainOrder } from './drain-order.ts'
import { normalizeKey } from './keys.ts'
import { isReadOperation } from './operation-names.ts'
import { checkUnconditionalOutput } from './outputs.ts'
import type { QueueInput, QueueOutput } from './queue-operations.ts'
import { decideByOrder } from './queue-order.ts'

export interface QueueOptions {
  /**
   * The meaning of a `dequeue` with the outcome `failed`. `ignored`: it had no effect. `observed`:
   * the queue was empty, as in Jepsen's histories.
   * @defaultValue `'ignored'`
   */
  readonly failures?: 'ignored' | 'observed'
}

type QueueModel<State> = Model<State, QueueInput, QueueOutput>

/** The sequential model of FIFO queues, one per key. */
export function queue(options: QueueOptions = {}): QueueModel<readonly unknown[]> {
  is.options<QueueOptions>({ failures: is.oneOf(['ignored', 'observed']) })(options, 'queueModel()')
  const areFailuresObserved = options.failures === 'observed'
  return markAsBuiltIn({
    name: 'queue',
    initial: () => [],
    step(queued, input, output) {
      if (input.f === 'enqueue') return [...queued, input.value]
      if (output === null) return queued.length === 0 ? queued : impossible
      if (queued.length === 0) return output === undefined ? queued : impossible
      return output === undefined || equal(queued[0], output) ? queued.slice(1) : impossible
    },
    ...(areFailuresObserved && {
      // Whether an operation with the outcome `failed` could have failed in this state.
      mayFail: (queued, input) => input.f === 'enqueue' || queued.length === 0,
    }),
    isObservation(input, output) {
      if (input.f === 'enqueue') checkUnconditionalOutput(input, output)
      // Any other name is taken for a dequeue, which these are not.
      const isAmbiguous = /^(peek|front|size|length)$/.test(input.f)
      return isReadOperation(input, output, 'dequeue', ['enqueue'], isAmbiguous)
    },
    key: (input) => normalizeKey(input.key),
    isRead: (input, output) => input.f === 'dequeue' && output === null,
    // A `null` from a dequeue means an empty queue. If it may instead be an enqueued value, a
    // violation stands only if that reading fails too.
    confirmViolation(history, limits) {
      if (!history.some(({ input }) => input.f === 'enqueue' && input.value === null)) return
      const { verdict } = checkLinearizability(
        history,
        {
          ...this,
          step: (queued, input, output) =>
            this.step(queued, input, output === queued[0] ? undefined : output),
        },
        limits,
      )
      if (verdict !== 'not-linearizable')
        throw new UsageError(
          'Expected no process to enqueue null, which a dequeue returns for an empty queue; record another value in its place.',
        )
    },
    // Decides most histories without a search.
    settle: decideByOrder,
    // Otherwise the search uses a model specialized to the history, in which the dequeues of each
    // drain (an operation that empties the queue) keep their order.
    fit: (operations) =>
      withDrainOrder(operations, specialize(operations, areFailuresObserved) ?? queue(options)),
    describeOperation: (input, output) =>
      input.f === 'enqueue'
        ? `enqueue ${formatValue(input.value)}`
        : output === null
          ? 'dequeue → empty'
          : `dequeue → ${output === undefined ? '?' : formatValue(output)}`,
  })
}

/**
 * Represents a value that is never dequeued, and everything behind it, which cannot be dequeued
 * either.
 */
const NEVER_DEQUEUED = '\0'

/** Each value is encoded as one UTF-16 code unit. */
const VALUES_MAX = 0xffff

/**
 * Specializes the model to one history. The state is a string with one character per value, and the
 * known dequeues prune the search: nothing can be dequeued from behind a value that stays forever,
 * and a value cannot be enqueued behind one whose dequeue starts after its own dequeue has ended.
 */
function specialize(
  operations: readonly Operation<QueueInput, QueueOutput>[],
  areFailuresObserved: boolean,
): QueueModel<unknown> | undefined {
  const values = new ValueInterner()
  const enqueueCounts: number[] = []
  const dequeueCounts: number[] = []
  const dequeueStarts: number[] = []
  const dequeueEnds: number[] = []
  let hasUnknownDequeues = false
  for (const { input, output, outcome, invoked, returned } of operations) {
    if (input.f === 'enqueue') {
      const value = values.intern(input.value)
      enqueueCounts[value] = (enqueueCounts[value] ?? 0) + 1
    } else if (outcome === 'indeterminate' || (outcome === 'ok' && output === undefined))
      hasUnknownDequeues = true
    else if (outcome === 'ok' && output !== null) {
      const value = values.intern(output)
      dequeueCounts[value] = (dequeueCounts[value] ?? 0) + 1
      dequeueStarts[value] = invoked
      dequeueEnds[value] = returned!
    }
  }
  if (values.size >= VALUES_MAX) return undefined
  const indeterminateInputs = new Set<QueueInput>()
  for (const { input, outcome } of operations)
    if (outcome === 'indeterminate') indeterminateInputs.add(input)
  for (const { input, outcome } of operations)
    if (outcome !== 'indeterminate') indeterminateInputs.delete(input)
  const isUnique = (value: number) => enqueueCounts[value] === 1 && dequeueCounts[value] === 1
  const isBehindLaterDequeue = (queued: string, value: number) => {
    for (let i = 0; i < queued.length; i++) {
      const other = queued.charCodeAt(i) - 1
      if (other >= 0 && isUnique(other) && dequeueStarts[other]! > dequeueEnds[value]!) return true
    }
    return false
  }
  const model: QueueModel<string> = {
    name: 'queue',
    initial: () => '',
    step(queued, input, output) {
      if (input.f !== 'enqueue') {
        if (output === null) return queued === '' ? queued : impossible
        if (queued === '') return output === undefined ? queued : impossible
        if (output !== undefined && queued.charCodeAt(0) !== values.intern(output) + 1)
          return impossible
        return queued.slice(1)
      }
      const value = values.intern(input.value)
      if (dequeueCounts[value] === undefined) {
        // A value that is never dequeued can only block others, so skip its enqueue if that is
        // optional.
        if (indeterminateInputs.has(input)) return impossible
        if (!hasUnknownDequeues)
          return queued.endsWith(NEVER_DEQUEUED) ? queued : queued + NEVER_DEQUEUED
      }
      if (
        isUnique(value) &&
        (queued.endsWith(NEVER_DEQUEUED) || isBehindLaterDequeue(queued, value))
      )
        return impossible
      if (queued.endsWith(NEVER_DEQUEUED)) return queued
      return queued + String.fromCharCode(value + 1)
    },
    ...(areFailuresObserved && {
      mayFail: (queued, input) => input.f === 'enqueue' || queued === '',
    }),
    isRead: (input, output) => input.f === 'dequeue' && output === null,
  }
  return model as QueueModel<unknown>
}
