import { getOrCreate } from '../../data/collections.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import { formatValue } from '../../data/format.ts'
import type { Operation } from '../history.ts'
import { impossible, type Key, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { ValueInterner } from '../linearizability/value-interner.ts'
import { isReadOperation, readName } from './operation-names.ts'
import { createOutputError } from './outputs.ts'

/** Adds, removes or tests an element, or reads the whole set `key`. Elements are any JSON. */
export type SetInput =
  | { readonly f: 'add' | 'remove' | 'contains'; readonly key?: Key; readonly value: unknown }
  | { readonly f: 'read'; readonly key?: Key }

/**
 * `contains` returns whether the element is present. `add` and `remove` return whether they changed
 * the set, or null if that is unknown. `read` returns the elements in any order, each once,
 * in an array or a Set. From `read` and `contains`, null means that nothing was found.
 */
type SetOutput = boolean | readonly unknown[] | null

/** The sorted elements, each as canonical JSON prefixed by its set's key. */
export type SetState = readonly string[]

type SetModel<State> = Model<State, SetInput, SetOutput>

/**
 * The sequential model of initially empty sets. Elements are checked independently (Horn & Kroening
 * 2015, §3), unless the history reads a whole set.
 */
export function set(): SetModel<SetState> {
  return markAsBuiltIn<SetState, SetInput, SetOutput>({
    name: 'set',
    keepsAddedItems: true,
    initial: () => [],
    step(elements, input, output) {
      if (input.f === 'read') {
        if (output === undefined) return elements
        const found = listElements(output)
        if (found === null) return impossible
        const members = elements.filter((element) => element.startsWith(encodeSetPrefix(input)))
        const read = found.map((value) => encodeSetPrefix(input) + fingerprint(value))
        return read.length === members.length && read.every((element) => members.includes(element))
          ? elements
          : impossible
      }
      const element = encodeElement(input)
      const isPresent = elements.includes(element)
      if (!isOutputValid(input, isPresent, output)) return impossible
      if (input.f === 'add') return isPresent ? elements : [...elements, element].sort()
      return input.f === 'remove' && isPresent
        ? elements.filter((other) => other !== element)
        : elements
    },
    isObservation: (input, output) =>
      isReadOperation(input, output, 'read', ['add', 'remove', 'contains'], isWholeRead(input)) ||
      input.f === 'contains' ||
      (output ?? null) !== null,
    key: (input) =>
      input.f === 'add' || input.f === 'remove' || input.f === 'contains'
        ? encodeElement(input)
        : undefined,
    isRead,
    // Specializes the model to one history, which speeds up the search.
    fit: specialize,
    describeOperation(input, output) {
      const returned =
        output === undefined || (output === null && !isRead(input, output))
          ? ''
          : ` → ${formatValue(output)}`
      return `${input.f}${input.f === 'read' ? '' : ` ${formatValue(input.value)}`}${returned}`
    },
  })
}

/** Whether an operation looks like a read of all elements. Any name but `read` would test one. */
function isWholeRead({ f, value }: { f: string; value?: unknown }): boolean {
  return value == null && (readName.test(f) || /^(s?members|values|elements|list|all)$/.test(f))
}

/** The elements that a read returned; `null` if the output is no set. */
function listElements(output: SetOutput | undefined): unknown[] | null {
  const found: unknown = output ?? []
  if (!Array.isArray(found) && !(found instanceof Set)) return null
  const elements = [...found]
  const distinct = new Set(elements.map((element) => fingerprint(element)))
  return distinct.size === elements.length ? elements : null
}

/** As in a record, `1` and `'1'` are one key. */
function encodeSetPrefix({ key }: SetInput): string {
  return `${fingerprint(typeof key === 'number' ? `${key}` : (key ?? null))}:`
}

function encodeElement(input: Exclude<SetInput, { f: 'read' }>): string {
  return encodeSetPrefix(input) + fingerprint(input.value)
}

/**
 * Whether an operation on one element can return `output`, given whether the element is present.
 * @throws UsageError for an output that is no boolean.
 */
function isOutputValid(
  input: Exclude<SetInput, { f: 'read' }>,
  isPresent: boolean,
  output: SetOutput | undefined,
): boolean {
  const { f } = input
  if (output === undefined) return true
  if (output === null) return f === 'add' || f === 'remove' || !isPresent
  if (typeof output !== 'boolean') throw createOutputError(input, output, 'true, false or nothing')
  return output === (f === 'add' ? !isPresent : isPresent)
}

function isRead(input: SetInput, output: SetOutput | undefined): boolean {
  return input.f === 'read' || input.f === 'contains' || output === false
}

/**
 * Specializes the model to one history: the state is a bit set over the elements that occur in it.
 */
function specialize(operations: readonly Operation<SetInput, SetOutput>[]): SetModel<unknown> {
  const elementIds = new ValueInterner()
  const bits = new Map<SetInput, bigint>()
  const setMasks = new Map<string, bigint>()
  const reads = new Map<string, Map<unknown, bigint | undefined>>()
  const assignBit = (set: string, value: unknown) => {
    const bit = 1n << BigInt(elementIds.intern(set + fingerprint(value)))
    setMasks.set(set, (setMasks.get(set) ?? 0n) | bit)
    return bit
  }
  for (const { input, output } of operations) {
    const set = encodeSetPrefix(input)
    if (input.f !== 'read') bits.set(input, assignBit(set, input.value))
    else {
      getOrCreate(reads, set, () => new Map()).set(
        output,
        listElements(output)?.reduce((mask: bigint, value) => mask | assignBit(set, value), 0n),
      )
    }
  }
  const model: SetModel<bigint> = {
    name: 'set',
    initial: () => 0n,
    step(elements, input, output) {
      if (input.f === 'read') {
        if (output === undefined) return elements
        const set = encodeSetPrefix(input)
        return (elements & (setMasks.get(set) ?? 0n)) === reads.get(set)?.get(output)
          ? elements
          : impossible
      }
      const bit = bits.get(input)!
      const isPresent = (elements & bit) !== 0n
      if (!isOutputValid(input, isPresent, output)) return impossible
      if (input.f === 'add') return isPresent ? elements : elements | bit
      return input.f === 'remove' && isPresent ? elements ^ bit : elements
    },
    isRead,
  }
  return model as SetModel<unknown>
}
