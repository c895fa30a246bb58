import * as fc from 'fast-check'
import { attachShrinks, type Operations } from '../../../failures/plans/generated-operations.ts'
import { toStream } from './compatibility.ts'

/** The constraints on generated lists, and how their items shrink. */
interface ListRules<Item> {
  /** Whether a list is within the arbitrary's constraints. Must handle items of any type. */
  readonly accepts: (list: readonly unknown[]) => boolean
  /**
   * Returns simpler variants of an item, simplest first. Repeated simplification must terminate.
   */
  readonly simplify?: (item: Item) => readonly Item[]
  /** Restores the order of a list after one of its items was simplified. */
  readonly sort?: (list: readonly Item[]) => Item[]
}

/**
 * Lists from another arbitrary that shrink by removing chunks, the largest first, and then by
 * simplifying items. (`fc.array` tries suffixes first, which is slow for long lists.)
 */
export function shrinkableLists<Item>(
  source: fc.Arbitrary<readonly Item[]>,
  rules: ListRules<Item>,
): fc.Arbitrary<Item[]> {
  return new ListArbitrary(source, rules)
}

/** Subsequences that contain most of the items, and shrink to fewer. */
export function largeSubsequences<Item>(items: readonly Item[]): fc.Arbitrary<Item[]> {
  const optionalItems = items.map((item) => fc.option(fc.constant({ item }), { freq: 10 }))
  const subsequences = fc
    .tuple(...optionalItems)
    .map((parts) => parts.flatMap((part) => (part === null ? [] : [part.item])))
  return shrinkableLists(subsequences, { accepts: (list) => isSubsequence(list, items) })
}

function isSubsequence(list: readonly unknown[], items: readonly unknown[]): boolean {
  let matched = 0
  for (const item of items) if (matched < list.length && Object.is(item, list[matched])) matched++
  return matched === list.length
}

class ListArbitrary<Item> extends fc.Arbitrary<Item[]> {
  private readonly source: fc.Arbitrary<readonly Item[]>
  private readonly rules: ListRules<Item>

  constructor(source: fc.Arbitrary<readonly Item[]>, rules: ListRules<Item>) {
    super()
    this.source = source
    this.rules = rules
  }

  override generate(random: fc.Random, bias: number | undefined): fc.Value<Item[]> {
    return new fc.Value([...this.source.generate(random, bias).value], undefined)
  }

  override canShrinkWithoutContext(value: unknown): value is Item[] {
    return Array.isArray(value) && this.rules.accepts(value)
  }

  override shrink(list: Item[]): IteratorObject<fc.Value<Item[]>> {
    return toStream(this.candidates(list))
      .filter(this.rules.accepts)
      .map((value) => new fc.Value(value, undefined))
  }

  private *candidates(list: readonly Item[]): Generator<Item[]> {
    const { simplify, sort } = this.rules
    if (list.length > 1) yield []
    for (let size = Math.max(1, list.length >> 1); size >= 1 && list.length > 0; size >>= 1)
      for (let start = 0; start < list.length; start += size) yield list.toSpliced(start, size)
    for (const [index, item] of list.entries())
      for (const simpler of simplify?.(item) ?? []) {
        const simplified = list.with(index, simpler)
        yield sort?.(simplified) ?? simplified
      }
  }
}

/** Generates the same lists, and lets lightcone's shrinker follow the arbitrary's shrinks. */
export function withShrinks(source: fc.Arbitrary<Operations>): fc.Arbitrary<Operations> {
  return new OperationsArbitrary(source)
}

class OperationsArbitrary extends fc.Arbitrary<Operations> {
  private readonly source: fc.Arbitrary<Operations>

  constructor(source: fc.Arbitrary<Operations>) {
    super()
    this.source = source
  }

  override generate(random: fc.Random, bias: number | undefined): fc.Value<Operations> {
    const sample = this.source.generate(random, bias)
    // A constant, such as `fc.constant([…])`, is an ordinary list, which shrinks by removals.
    const isConstant = this.shrink(sample.value_, sample.context).next().done
    return isConstant ? sample : this.attach(sample)
  }

  override canShrinkWithoutContext(value: unknown): value is Operations {
    return this.source.canShrinkWithoutContext(value)
  }

  override shrink(list: Operations, context: unknown): IteratorObject<fc.Value<Operations>> {
    return this.source.shrink(list, context).map((sample) => this.attach(sample))
  }

  private attach(sample: fc.Value<Operations>): fc.Value<Operations> {
    const { value_: list, context } = sample
    // Anything else is refused with the plan.
    if (Array.isArray(list))
      attachShrinks(list, () =>
        this.shrink(list, context).map(({ value }) => ({
          length: value.length,
          create: () => value,
        })),
      )
    return sample
  }
}
