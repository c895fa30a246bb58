// How a long run gets its operations. It takes the longest of several samples, and each sample
// favours some alternatives: an even mix of `put` and `take` seldom fills a buffer. Only the
// probabilities change, so every value is one that an ordinary seed could have drawn.

import { getOrCreate, sumBy } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import type { Random } from '../../../simulator/kernel/random.ts'

/** A value may refer to a large constant, so only this many of its outermost objects count. */
const countedObjectsMax = 1000

/** Counts the items of the arrays, sets and maps in a value, at any depth. */
export function countListItems(root: unknown): number {
  return sumBy(listObjects(root).filter(isList), (list) => [...list.values()].length)
}

/** Lists the objects in a generated value, outermost first. It calls no getter. */
export function listObjects(root: unknown): object[] {
  const objects = new Set([root].filter(isObject))
  for (const object of objects)
    for (const child of isList(object) ? object.values() : listFields(object))
      if (isObject(child) && objects.size < countedObjectsMax) objects.add(child)
  return [...objects]
}

function isList(object: object): object is unknown[] | Set<unknown> | Map<unknown, unknown> {
  return Array.isArray(object) || object instanceof Set || object instanceof Map
}

function listFields(object: object): unknown[] {
  if (ArrayBuffer.isView(object)) return []
  return Object.keys(object).map((key) => Object.getOwnPropertyDescriptor(object, key)!.value)
}

/** Wider choices stay even, so that ids made of digits or letters collide no more than usual. */
const alternativesMax = 9

/** How often a favourite replaces the even choice. */
const favouritePercentages = [0, 50, 75]

/** Later choices are even, so that a `.filter` that rejects repetition still ends. */
const skewedChoicesMax = 1000

interface Favourite {
  readonly index: number
  readonly percentage: number
}

/** One sample's favourite for each number of alternatives. Saved failures depend on its draws. */
export class Favourites {
  private byCount = new Map<number, Favourite>()
  private choicesLeft = skewedChoicesMax

  clone(): Favourites {
    const copy = new Favourites()
    copy.byCount = new Map(this.byCount)
    copy.choicesLeft = this.choicesLeft
    return copy
  }

  /** Returns the index of one of `count` alternatives, or `undefined` for an even choice. */
  choose(count: number, random: Random): number | undefined {
    if (count < 2 || count > alternativesMax || this.choicesLeft === 0) return undefined
    this.choicesLeft--
    const { index, percentage } = getOrCreate(this.byCount, count, () => ({
      index: random.int(0, count - 1),
      percentage: random.pick(favouritePercentages),
    }))
    return random.int(1, 100) <= percentage ? index : undefined
  }
}
