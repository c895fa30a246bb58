import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import * as is from '../../options/checks.ts'
import { impossible, type Key, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { normalizeKey } from './keys.ts'
import { isReadOperation } from './operation-names.ts'
import { checkUnconditionalOutput } from './outputs.ts'

/**
 * Reads or writes the register `key`, which may be omitted if there is only one. Values are any
 * JSON.
 */
export type RegisterInput =
  | { readonly f: 'read'; readonly key?: Key }
  | { readonly f: 'write'; readonly key?: Key; readonly value: unknown }

/**
 * A read returns the value; `undefined` is the same as `null`. The output of a write is ignored, but
 * `false` is a `UsageError` unless it is the value written.
 */
export type RegisterOutput = unknown

export interface RegisterOptions {
  /**
   * The initial value of every register.
   * @defaultValue `null`, as in Jepsen
   */
  readonly initial?: unknown
}

/**
 * The sequential model of atomic read-write registers (Lamport 1986): a read returns the last value
 * written.
 */
export function register(
  options: RegisterOptions = {},
): Model<unknown, RegisterInput, RegisterOutput> {
  is.options<RegisterOptions>({ initial: is.anything })(options, 'registerModel()')
  const { initial = null } = options
  return markAsBuiltIn({
    name: 'register',
    initial: () => initial,
    step(value, input, output) {
      if (input.f === 'write') return input.value ?? null
      return output === undefined || equal(output, value) ? value : impossible
    },
    isObservation(input, output) {
      if (input.f === 'write') checkUnconditionalOutput(input, output)
      return isReadOperation(input, output, 'read', ['write'])
    },
    key: (input) => normalizeKey(input.key),
    isRead: (input) => input.f === 'read',
    // Marks blind writes, whose result does not depend on the state.
    overwrites: (input) => input.f === 'write',
    // The value that an operation reads or writes, for the linear-time register algorithm.
    access: (input, output) =>
      input.f === 'write' ? { write: input.value ?? null } : { read: output },
    describeOperation: (input, output) =>
      input.f === 'write'
        ? `write ${formatValue(input.value)}`
        : `read → ${output === undefined ? '?' : formatValue(output)}`,
  })
}
