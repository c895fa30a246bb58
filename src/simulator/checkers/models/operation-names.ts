import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'

/** Refuses an operation for its name, rather than for its fields. */
export class OperationNameError extends UsageError {}

/**
 * Returns whether an operation is a read. Models take any name that is not one of their updates for
 * a read, so that `get` works too.
 * @param isAmbiguous Whether the model would take a read under this name for another operation.
 * @throws UsageError if it looks like an update under another name, or with its argument under
 *   another name, which would be ignored.
 */
export function isReadOperation(
  input: { readonly f: string; readonly value?: unknown },
  output: unknown,
  read: string,
  updates: readonly string[],
  isAmbiguous = input.f === 'remove',
): boolean {
  const { f, value } = input
  if (
    updates.includes(f) &&
    !('value' in input) &&
    Object.keys(input).some((name) => name !== 'f' && name !== 'key')
  )
    throw new UsageError(
      `Expected the argument of an update to be named value, got ${formatValue(input)}.`,
    )
  if (f === read || updates.includes(f)) return f === read
  if (!updateName.test(f) && !isAmbiguous) {
    if (value === undefined || value === null) return readName.test(f)
    if (output !== undefined) return true
  }
  throw new OperationNameError(
    `Expected the f of an operation to be one of ${[read, ...updates].join(', ')}, got ${formatValue(input)}; rename it in the call that records it.`,
  )
}

const updateName =
  /^((in|de)c(r|rement)?|del(ete)?|clear|discard|erase|evict|(re|un)?set|put|push|insert|update)$/
export const readName =
  /^(get|load|lookup|fetch|find|query|select|peek|poll|pop|shift|take|receive|consume)$/
