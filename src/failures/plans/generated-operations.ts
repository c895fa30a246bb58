// A list of operations that an arbitrary generated is shrunk only by that arbitrary, which knows
// its constraints. Plans are plain data, so the smaller lists are found by the list's identity.

export type Operations = readonly unknown[]

/** A smaller list. Most are skipped for their length, so it is created on demand. */
export interface Shrink {
  readonly length: number
  create(): Operations
}

/** Lists smaller lists, the most promising first. They can be shrunk in turn. */
type ListShrinks = () => Iterable<Shrink>

const shrinksByList = new WeakMap<Operations, ListShrinks>()

export function attachShrinks(operations: Operations, shrinks: ListShrinks): Operations {
  shrinksByList.set(operations, shrinks)
  return operations
}

/** Returns `undefined` for an ordinary list, from which any operation may be removed. */
export function findShrinks(operations: Operations): ListShrinks | undefined {
  return shrinksByList.get(operations)
}

/** Whether a shrink makes a list shorter, or only simplifies its values. */
export type ShrinkGoal = 'length' | 'values'

/** An arbitrary may have endless shrinks, and those that are skipped use none of the budget. */
const shrinksMax = 5_000

export function* listShrinks(operations: Operations, goal: ShrinkGoal): Generator<Shrink> {
  let count = 0
  for (const smaller of findShrinks(operations)?.() ?? []) {
    if (++count > shrinksMax) return
    if (goal === (smaller.length < operations.length ? 'length' : 'values')) yield smaller
  }
}

/** Takes the first shrink of values, `count` times or until there is none. */
export function followFirstShrinks(operations: Operations, count: number): Operations {
  if (count === 0) return operations
  const [first] = listShrinks(operations, 'values')
  return first === undefined ? operations : followFirstShrinks(first.create(), count - 1)
}

/** Stands in a plan for a generated operation that is not JSON, and says how to generate it again. */
export interface OperationReference {
  /** The operation, as reports print it. */
  readonly generatedAs: string
  /** Of its fields, to notice that the arbitrary has changed. */
  readonly digest: string
  readonly seed: string
  /** The index of the shrink that was taken at each step. */
  readonly path: readonly number[]
  /** Its position in the generated list. */
  readonly index: number
}

export function isOperationReference(operation: unknown): operation is OperationReference {
  const { generatedAs, digest, path } = Object(operation)
  return typeof generatedAs === 'string' && typeof digest === 'string' && Array.isArray(path)
}
