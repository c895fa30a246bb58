import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import * as is from '../../options/checks.ts'
import { invalidValue } from '../../options/messages.ts'
import { impossible, type Key, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { isReadOperation } from './operation-names.ts'
import { checkUnconditionalOutput, readSuccess } from './outputs.ts'
import { type RegisterInput, type RegisterOptions, register } from './register.ts'

/** A register operation, or `cas`, which sets the register to `to` if it equals `from`. */
export type CasRegisterInput =
  | RegisterInput
  | { readonly f: 'cas'; readonly key?: Key; readonly value: readonly [from: unknown, to: unknown] }

/**
 * A read returns the value. A `cas` returns `false` if the comparison failed, and otherwise `true`,
 * nothing or its own argument. Any other output of a `cas` is a `UsageError`.
 */
export type CasRegisterOutput = unknown

export interface CasRegisterOptions extends RegisterOptions {
  /**
   * The meaning of a `cas` with the outcome `failed`. `ignored`: it had no effect, for any reason.
   * `observed`: the comparison failed, as in histories that record no other kind of failure.
   * @defaultValue `'ignored'`
   */
  readonly failures?: 'ignored' | 'observed'
}

/** Registers with compare-and-set (the CAS register of Jepsen and Knossos). */
export function casRegister(
  options: CasRegisterOptions = {},
): Model<unknown, CasRegisterInput, CasRegisterOutput> {
  is.options<CasRegisterOptions>({
    initial: is.anything,
    failures: is.oneOf(['ignored', 'observed']),
  })(options, 'casRegisterModel()')
  const { failures, ...registerOptions } = options
  const plain = register(registerOptions)
  return markAsBuiltIn({
    ...(plain as Model<unknown, CasRegisterInput, unknown>),
    name: 'cas-register',
    step(value, input, output) {
      if (input.f !== 'cas') return plain.step(value, input, output)
      const [from = null, to = null] = input.value
      if (readSuccess(input, output) === false) return equal(from, value) ? impossible : value
      return equal(from, value) ? to : impossible
    },
    ...(failures === 'observed' && {
      // Whether an operation with the outcome `failed` could have failed in this state.
      mayFail: (value, input) => input.f !== 'cas' || !equal(input.value[0] ?? null, value),
    }),
    isObservation(input, output) {
      // A string would be taken apart into its first two characters.
      if (input.f === 'cas' && typeof input.value === 'string')
        throw invalidValue('the value of a cas', '[from, to]', input.value)
      if (input.f === 'write') checkUnconditionalOutput(input, output)
      return isReadOperation(input, output, 'read', ['write', 'cas']) || input.f === 'cas'
    },
    isRead: (input, output) => input.f === 'read' || (input.f === 'cas' && output === false),
    // The value that an operation reads or writes, for the linear-time register algorithm.
    access(input, output) {
      if (input.f !== 'cas') return plain.access!(input, output)
      const [from = null, to = null] = input.value
      // A refused `cas` shows only that the register held a value `other` than the expected one.
      return readSuccess(input, output) === false ? { other: from } : { read: from, write: to }
    },
    describeOperation(input, output) {
      if (input.f !== 'cas') return plain.describeOperation!(input, output)
      const [from, to] = input.value
      return `cas ${formatValue(from)} → ${formatValue(to)}${output === false ? ', refused' : ''}`
    },
  })
}
