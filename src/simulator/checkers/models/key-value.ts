import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import * as is from '../../options/checks.ts'
import type { Operation } from '../history.ts'
import { impossible, type Key, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { normalizeKey } from './keys.ts'
import { isReadOperation } from './operation-names.ts'
import { checkUnconditionalOutput } from './outputs.ts'

/**
 * Reads, replaces or appends to the value of `key`. `append` adds an element to a list, or a suffix
 * to a string.
 */
export type KeyValueInput =
  | { readonly f: 'read'; readonly key?: Key }
  | { readonly f: 'write'; readonly key?: Key; readonly value: KeyValueState }
  | { readonly f: 'append'; readonly key?: Key; readonly value: unknown }

/**
 * A read returns the value, or `null` for the initial value. The output of an update is ignored, but
 * `false` is a `UsageError` unless it is the update's value.
 */
export type KeyValueOutput = unknown

/** A list or a string. */
export type KeyValueState = readonly unknown[] | string

export interface KeyValueOptions {
  /**
   * The initial value of every key: `[]` for a map of lists, `''` for a map of strings.
   * @defaultValue `[]`
   */
  readonly initial?: KeyValueState
}

/**
 * A key–value map with append, as in the labs of MIT 6.5840 (strings) and Jepsen's list-append
 * (lists).
 */
export function keyValue(
  options: KeyValueOptions = {},
): Model<KeyValueState, KeyValueInput, KeyValueOutput> {
  is.options<KeyValueOptions>({
    initial: is.satisfying(
      'a list or a string',
      (initial) => Array.isArray(initial) || typeof initial === 'string',
    ),
  })(options, 'keyValueModel()')
  const { initial = [] } = options
  return markAsBuiltIn({
    name: 'key-value',
    initial: () => initial,
    step(value, input, output) {
      if (input.f === 'write') return input.value ?? initial
      if (input.f === 'append') return appendTo(value, input.value)
      return output === undefined || equal(output ?? initial, value) ? value : impossible
    },
    isObservation(input, output) {
      if (input.f === 'write' || input.f === 'append') checkUnconditionalOutput(input, output)
      return isReadOperation(input, output, 'read', ['write', 'append'])
    },
    key: (input) => normalizeKey(input.key),
    isRead: (input) => input.f === 'read',
    // Marks blind writes, whose result does not depend on the state.
    overwrites: (input) => input.f === 'write',
    // Specializes the model to one history, which speeds up the search.
    fit: (operations) => specializeForAppends(operations, initial),
    describeOperation: (input, output) =>
      input.f === 'read'
        ? `read → ${output === undefined ? '?' : formatValue(output)}`
        : `${input.f} ${formatValue(input.value)}`,
  })
}

function appendTo(value: KeyValueState, addition: unknown): KeyValueState {
  return typeof value === 'string' ? `${value}${addition}` : [...value, addition]
}

/**
 * Specializes the model to an append-only history. Every read and every observable state is then a
 * prefix of the longest read, so its length identifies it. Appends beyond the longest read are
 * unobservable.
 */
function specializeForAppends(
  operations: readonly Operation<KeyValueInput, KeyValueOutput>[],
  initial: KeyValueState,
): Model<unknown, KeyValueInput, KeyValueOutput> | undefined {
  let longest = initial
  for (const { input, output, outcome } of operations) {
    if (input.f === 'write') return undefined
    if (input.f === 'append' || outcome !== 'ok' || output === undefined) continue
    const list = (output ?? initial) as KeyValueState
    if (typeof list !== typeof initial) return undefined
    if (list.length > longest.length) longest = list
  }
  const prefixCache = new Map<unknown, boolean>()
  const isPrefix = (list: KeyValueState) => {
    let result = prefixCache.get(list)
    if (result === undefined) prefixCache.set(list, (result = startsWith(longest, list)))
    return result
  }
  if (!isPrefix(initial)) return undefined
  const end = longest.length
  const model: Model<number, KeyValueInput, KeyValueOutput> = {
    name: 'key-value',
    initial: () => initial.length,
    step(length, input, output) {
      if (input.f === 'append') {
        if (length > end) return length
        if (typeof longest === 'string') {
          const text = `${input.value}`
          if (longest.startsWith(text, length)) return length + text.length
          // The text may reach beyond the longest read.
          return text.startsWith(longest.slice(length)) ? end + 1 : impossible
        }
        return length === end || equal(longest[length], input.value) ? length + 1 : impossible
      }
      if (output === undefined) return length
      const list = (output ?? initial) as KeyValueState
      return list.length === length && isPrefix(list) ? length : impossible
    },
    isRead: (input) => input.f === 'read',
  }
  return model as Model<unknown, KeyValueInput, KeyValueOutput>
}

function startsWith(whole: KeyValueState, part: KeyValueState): boolean {
  if (typeof whole === 'string') return typeof part === 'string' && whole.startsWith(part)
  // Unlike `every`, `findIndex` visits holes.
  return Array.isArray(part) && part.findIndex((element, i) => !equal(element, whole[i])) < 0
}
