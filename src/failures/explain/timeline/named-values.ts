// Finds the values that a failure is about, such as the event `"e7"` that an assertion misses, so
// that the timeline can follow them through the run.

import type { Change } from '../../../simulator/data/change.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { isLongBinary, isObject } from '../../../simulator/data/kind.ts'
import { listLeaves } from '../../../simulator/trace/named-children.ts'
import { fitPrintBudget } from '../../../simulator/trace/print-budget.ts'
import { getKeyName } from '../../../simulator/trace/state-changes.ts'
import { getMessage } from '../effect-recorder.ts'
import { revealBytes } from './byte-text.ts'
import type { Step } from './steps.ts'
import type { Subject } from './subject.ts'

/** More values than this describe a state rather than name something in it. */
const valuesMax = 4
const depthMax = 8

/**
 * Returns the steps that mention each value that the failure names: the values in which an
 * assertion's `actual` and `expected` differ, or else those in `text`. Node names, single digits
 * and values that most steps mention identify nothing, and are left out.
 * @param thrown The error that a handler threw, if any.
 */
export function findNamedValues(
  steps: readonly Step[],
  text: string,
  thrown: unknown,
  subject: Subject | null,
): Map<string, Step[]> {
  const { actual, expected } = Object(thrown) as { actual?: unknown; expected?: unknown }
  const differences = listDifferences(actual, expected)
  // A wrong count says nothing about the steps that happen to mention the same number.
  if (typeof actual === 'number') return new Map()
  const fromDiff = listValuesInData(differences)
  // A message does not quote its values, so any of its words may be one.
  const candidates = new Set(fromDiff.length > 0 ? fromDiff : listWords(text))
  for (const { event } of steps) candidates.delete(event.node ?? '')
  const mentions = new Map([...candidates].map((value) => [value, [] as Step[]]))
  for (const step of steps)
    for (const value of new Set(listValuesInStep(step))) mentions.get(value)?.push(step)
  const rarestFirst = [...mentions]
    .filter(([, { length }]) => length > 0 && length <= steps.length / 2)
    // A word that other instances share, such as `committed`, names none of them.
    .filter(
      ([, all]) => all.filter((step) => subject?.unrelated.has(step)).length <= all.length / 3,
    )
    // Of many missing values, the first shows where things went wrong.
    .sort(([, a], [, b]) => (fromDiff.length > valuesMax ? 0 : a.length - b.length))
  return new Map(rarestFirst.slice(0, valuesMax))
}

/** Whether a text contains one of the values. */
export function mentionsAny(text: string, values: ReadonlyMap<string, unknown>): boolean {
  return values.size > 0 && listValues(text).some((value) => values.has(value))
}

/** Whether a change has one of the values, also as a key. */
export function involvesAny(change: Change, values: ReadonlyMap<string, unknown>): boolean {
  return values.size > 0 && listValuesInChange(change).some((value) => values.has(value))
}

function listValuesInChange({ path, before, after }: Change): string[] {
  return [...path.map(getKeyName).flatMap(listValues), ...listValuesInData([before, after])]
}

/** Lists numbers, identifiers and keys. Of a sentence, only the words with a digit are data. */
function listValuesInData(data: unknown): string[] {
  return listLeaves(data).flatMap(({ field, value }) => [
    ...listValues(field),
    ...(typeof value === 'string' && !value.includes(' ') ? listWords : listValues)(String(value)),
  ])
}

/** Lists the words of a text that are data: those in string values, and those with a digit. */
function listValues(text: string): string[] {
  const data = text.replace(/"\w+":/g, '')
  const quoted = listWords(data.match(/"[^"\s]*"/g)?.join(' ') ?? '')
  const numbered = listWords(data).filter((word) => /\d/.test(word))
  // A value may be a key in a path, as in `log.11.term`.
  const keys = numbered.map((word) => word.replace(/^(?:[a-z_]+\.)+|(?:\.[a-z_]+)+$/gi, ''))
  return [...quoted, ...numbered, ...keys.filter(({ length }) => length > 1)]
}

/** Lists the words of a text, other than source locations, times and single characters. */
function listWords(text: string): string[] {
  const words = text.replace(/(?<![\w./@-])[\w./@-]+\.\w+:\d+|\b[\d.]+ (?:µs|ms|s|bytes)\b/g, '')
  return words.match(/\w[\w.-]*\w/g) ?? []
}

/** Lists the values in a step's message, state changes, operations, notes and outputs. */
function listValuesInStep({ event, content, changes, children, description }: Step): string[] {
  // Real code exchanges text, and its runtime describes in words what it did.
  const texts = description ? [content, description.text ?? '', ...(description.effects ?? [])] : []
  return [
    ...(description ? [] : listValuesInData({ ...getMessage(event), type: undefined })),
    ...changes.flatMap(listValuesInChange),
    ...listValuesInData(children.map(({ detail }) => detail)),
    ...texts.flatMap(listValues),
  ]
}

/** Lists the missing, extra and wrong parts of `actual`. Order counts only if nothing else differs. */
export function listDifferences(actual: unknown, expected: unknown): unknown[] {
  return compareParts(fitPrintBudget(actual), fitPrintBudget(expected), 0)
}

function compareParts(actual: unknown, expected: unknown, depth: number): unknown[] {
  if (depth > depthMax || equal(actual, expected)) return []
  if (!isObject(actual) || !isObject(expected)) return [actual, expected]
  if (isLongBinary(actual) || isLongBinary(expected))
    return [revealBytes(actual), revealBytes(expected)]
  if (Symbol.iterator in actual && Symbol.iterator in expected) {
    const extra = [] as unknown[]
    const missing = [...(expected as Iterable<unknown>)]
    for (const item of actual as Iterable<unknown>) {
      const index = missing.findIndex((other) => equal(item, other))
      if (index < 0) extra.push(item)
      else missing.splice(index, 1)
    }
    if (extra.length + missing.length > 0) return [...extra, ...missing]
  }
  const [left, right] = [actual, expected] as Record<string, unknown>[]
  return Object.keys({ ...left, ...right }).flatMap((key) =>
    key in left! && key in right! ? compareParts(left![key], right![key], depth + 1) : key,
  )
}
