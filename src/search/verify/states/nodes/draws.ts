/**
 * Random draws as nondeterministic choice. A step runs once for each combination of the results of
 * its draws, and each such run is one *outcome* of the step. Which draws a step makes may depend on
 * earlier results, so the combinations form a tree, which `findNextResults` walks depth-first.
 *
 * Each draw also records the 32-bit words that make a simulation's stream give the same result.
 */
import {
  checkPick,
  checkSample,
  countIntegers,
  resolveOutOf,
} from '../../../../simulator/kernel/draw-arguments.ts'
import { Random } from '../../../../simulator/kernel/random.ts'
import { shortJson } from '../../../../simulator/trace/short-json.ts'

/** How a run takes one result of a draw, and how a trace names it. */
export interface DrawResult {
  readonly words: readonly number[]
  /** Absent for a timer's delay. */
  readonly name?: string
  /** The label of `ctx.buggify`. */
  readonly label?: string
}

/** One use of a node's random stream, which had result `index` of `count` possible ones. */
export interface Draw extends DrawResult {
  readonly index: number
  readonly count: number
}

/** The most outcomes of one step, and the most draws with several results in one outcome. */
export const outcomesMax = 1_000
export const choicesMax = 64

export function isChoice({ count }: Draw): boolean {
  return count > 1
}

/**
 * Counts like an odometer. Returns the results with which the next outcome begins, or `null` after
 * the last outcome.
 */
export function findNextResults(
  choices: readonly Pick<Draw, 'index' | 'count'>[],
): number[] | null {
  const last = choices.findLastIndex(({ index, count }) => index + 1 < count)
  if (last < 0) return null
  return [...choices.slice(0, last).map(({ index }) => index), choices[last]!.index + 1]
}

/** Lists the names of the draws that had several possible results, as a field of a step. */
export function nameChoices(draws: readonly Draw[]): { drawn?: string[] } {
  const drawn = draws.filter(isChoice).map(({ name }) => name!)
  return drawn.length === 0 ? {} : { drawn }
}

const wordCount = 4_294_967_296

/** The least and the greatest word, which make `chance` true and false. */
const trueWord = 0
const falseWord = -1

/** The draw of a timer's random delay. A pin replaces the delay, but the words are still consumed. */
export function createDelayDraw(min: number, max: number): Draw {
  return { index: 0, count: 1, words: max - min < wordCount ? [0] : [0, 0] }
}

export function describeBuggify(label: string, isTaken: boolean): DrawResult {
  return { words: [isTaken ? trueWord : falseWord], name: `buggify '${label}': ${isTaken}`, label }
}

/** Decides the draws of the step that is running. */
export interface Chooser {
  /**
   * Returns the index of a draw's result.
   * @param call The call as the user wrote it, for error messages.
   */
  choose(call: string, count: number, describe: (index: number) => DrawResult): number
  /** Throws, unless the step only looks for objections. */
  refuseDraw(feature: string): void
}

/** The `ctx.random` of the model checker. Its words must agree with the arithmetic of `Random`. */
export class ChoosingRandom extends Random {
  private readonly chooser: Chooser

  constructor(chooser: Chooser) {
    super('unused')
    this.chooser = chooser
  }

  override word(): number {
    this.chooser.refuseDraw('ctx.random.bits or ctx.random.word')
    return 0
  }

  override int(min: number, max: number): number {
    const count = countIntegers(min, max)
    const call = `int(${min}, ${max})`
    const describe = (index: number) => ({
      words: [toWord(index, count)],
      name: `${call}: ${min + index}`,
    })
    return min + this.chooser.choose(call, count, describe)
  }

  /** `false` comes first, so that a step's first outcome has no rare event. */
  override chance(parts: number, givenOutOf?: number): boolean {
    const outOf = resolveOutOf(parts, givenOutOf)
    const resultOf = (word: number) => ((word >>> 0) / wordCount) * outOf < parts
    const isCertain = resultOf(falseWord) === resultOf(trueWord)
    const words = isCertain ? [falseWord] : [falseWord, trueWord]
    const call = `chance(${parts}, ${outOf})`
    const describe = (index: number) => ({
      words: [words[index]!],
      name: `${call}: ${resultOf(words[index]!)}`,
    })
    return resultOf(words[this.chooser.choose(call, words.length, describe)]!)
  }

  override pick<T>(items: readonly T[]): T {
    checkPick(items)
    const { length } = items
    const describe = (index: number) => ({
      words: [toWord(index, length)],
      name: `pick: ${typeof items[index] === 'function' ? `item ${index + 1}` : shortJson(items[index])}`,
    })
    return items[this.chooser.choose(`pick of ${length} items`, length, describe)]!
  }

  override shuffle<T>(items: readonly T[]): T[] {
    return this.arrange('shuffle', [...items], Infinity)
  }

  override sample<T>(items: readonly T[], count: number): T[] {
    checkSample(items, count)
    return this.arrange('sample', [...items], count)
  }

  /** Chooses up to `lengthMax` items in some order. The order of the others is not a choice. */
  private arrange<T>(method: string, items: readonly T[], lengthMax: number): T[] {
    const { length } = items.slice(0, lengthMax)
    let count = 1
    for (let taken = 0; taken < length; taken++) count *= items.length - taken
    const select = (order: readonly number[]) => order.slice(0, length).map((at) => items[at]!)
    const describe = (index: number) => {
      const order = decodePermutation(index, items.length)
      return { words: listShuffleWords(order), name: `${method}: ${shortJson(select(order))}` }
    }
    const index = this.chooser.choose(`${method} of ${items.length} items`, count, describe)
    return select(decodePermutation(index, items.length))
  }
}

/** Returns a word for which a uniform draw from `count` results gives the one at `index`. */
function toWord(index: number, count: number): number {
  return (((index + 0.5) / count) * wordCount) | 0
}

/** Decodes a number into an order of `0 … length - 1`. Its lowest digit selects the first item. */
function decodePermutation(code: number, length: number): number[] {
  const remaining = Array.from({ length }, (_, index) => index)
  const order: number[] = []
  for (let rest = code; remaining.length > 0;) {
    const radix = remaining.length
    order.push(...remaining.splice(rest % radix, 1))
    rest = Math.floor(rest / radix)
  }
  return order
}

/** Returns the words for which the swaps of `Random.shuffle` produce an order. */
function listShuffleWords(order: readonly number[]): number[] {
  const current = order.map((_, index) => index)
  const words: number[] = []
  for (let last = order.length - 1; last > 0; last--) {
    const from = current.indexOf(order[last]!)
    current[from] = current[last]!
    words.push(toWord(from, last + 1))
  }
  return words
}
