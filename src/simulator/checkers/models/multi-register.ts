import { equal } from '../../data/equal.ts'
import { escapeControlCharacters, formatValue } from '../../data/format.ts'
import { getField } from '../../data/kind.ts'
import * as is from '../../options/checks.ts'
import { invalidValue } from '../../options/messages.ts'
import { impossible, type Key, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { normalizeKey } from './keys.ts'
import { isReadOperation } from './operation-names.ts'
import { checkUnconditionalOutput } from './outputs.ts'

/** Reads or writes one register. A read has the value `null` in the input. */
type MultiRegisterMicroOperation =
  readonly [f: 'r', key: Key, value: unknown] | readonly [f: 'w', key: Key, value: unknown]

/**
 * A transaction on several registers, as in Jepsen. Its micro-operations run in order, atomically.
 */
export interface MultiRegisterInput {
  readonly f: 'txn'
  readonly value: readonly MultiRegisterMicroOperation[]
}

/** The same list with the values read filled in (`null` for a register that was never written). */
export type MultiRegisterOutput = readonly MultiRegisterMicroOperation[]

export interface MultiRegisterOptions {
  /** The initial values by key. Other registers start as `null`. */
  readonly initial?: { readonly [key: string]: unknown }
}

type Registers = { readonly [key: string]: unknown }

/** The state is a record, in which `1` and `'1'` name the same register. */
function toRegisterKey(key: Key): Key {
  if (typeof key === 'number') return key
  const name = String(normalizeKey(key))
  return `${+name}` === name ? +name : name
}

/**
 * Several registers that are read and written together. Transactions without a register in common
 * are independent.
 */
export function multiRegister(
  options: MultiRegisterOptions = {},
): Model<Registers, MultiRegisterInput, MultiRegisterOutput> {
  is.options<MultiRegisterOptions>({ initial: is.record(is.anything) })(
    options,
    'multiRegisterModel()',
  )
  const initial: Registers = { ...options.initial }
  return markAsBuiltIn({
    name: 'multi-register',
    initial: () => initial,
    step(registers, input, output) {
      let after = registers
      for (const [i, [f, key, value]] of input.value.entries()) {
        const read: unknown = output?.[i] ?? []
        const name = toRegisterKey(key)
        if (f === 'w') after = { ...after, [name]: value }
        else if (!Array.isArray(read) || !equal(toRegisterKey(read[1] ?? key), name))
          throw invalidValue(
            'a read in the output of a txn',
            `['r', ${formatValue(key)}, value]`,
            read,
          )
        else if (
          output !== undefined &&
          !equal(getField(after, `${name}`) ?? null, read[2] ?? null)
        )
          return impossible
      }
      return after
    },
    isObservation(input, output) {
      checkUnconditionalOutput(input, output)
      // Unlike `some`, `filter` validates every name.
      const reads = input.value.filter(
        ([f, , value]) =>
          (f as string) === 'read' || isReadOperation({ f, value }, undefined, 'r', ['w']),
      )
      return reads.length > 0
    },
    key: (input) => [...new Set(input.value.map(([, key]) => toRegisterKey(key)))],
    isRead: (input) => input.value.every(([f]) => f === 'r'),
    describeOperation: (input, output) =>
      (output ?? input.value)
        .map(([f, key, value]) =>
          f === 'w'
            ? `${escapeControlCharacters(String(key))} := ${formatValue(value)}`
            : `${escapeControlCharacters(String(key))} = ${output === undefined ? '?' : formatValue(output && value)}`,
        )
        .join(', '),
  })
}
