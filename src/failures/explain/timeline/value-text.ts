// Prints the values of a step in less room, in ways from which a reader can restore them.

import type { Change } from '../../../simulator/data/change.ts'
import {
  getOrCreate,
  increment,
  mapValues,
  sortBy,
  sumBy,
} from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { type Fields, isRecord } from '../../../simulator/data/kind.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { describeBytes, isByteDescription } from '../../../simulator/trace/binary-text.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import { fitPrintBudget } from '../../../simulator/trace/print-budget.ts'
import { FormattedValue, shortJson } from '../../../simulator/trace/short-json.ts'

/** Bounds the work on cyclic values. */
const depthMax = 8
/** A shorter value is never replaced by a name, because its fields are read at a glance. */
const namedLengthMin = 64
/** The same for an argument of real code, which its callee often stores in the same row. */
const namedArgumentLengthMin = 48
/** A shorter string is printed whole when it changes. */
const partialLengthMin = 40
/** Changed parts of a string with fewer characters between them are printed as one. */
const gapMin = 12
/** Records with fewer fields are no shorter when merged. */
const mergedFieldsMin = 3

/** Prints the values of one report, and remembers the long ones. */
export class ValuePrinter {
  /** A noun for each long value, by its text. */
  private readonly nouns = new Map<string, string>()

  /**
   * Formats a value whole if it fits in `length` characters, and else abbreviates it.
   * @param noun The field that holds it. Without one, only its parts can get names.
   */
  format(value: unknown, length: number, noun?: string): string {
    const whole = shortJson(this.compact(fitPrintBudget(value), noun, 0), Infinity)
    return whole.length <= length ? whole : abbreviate(value, length)
  }

  /** Lets the parts of a message of real code get names, although its runtime has formatted it. */
  addArguments(message: unknown, noun = 'arg', depth = 0): void {
    for (const [key, part] of listNamedChildren(fitPrintBudget(message)) ?? []) {
      const text = shortJson(part, Infinity)
      if (text.length < namedArgumentLengthMin || depth === depthMax) continue
      const name = /^[a-z]+$/i.test(key) && key !== 'args' ? key : noun
      this.addText(text, name)
      this.addArguments(part, Array.isArray(part) ? name.replace(/s$/, '') : name, depth + 1)
    }
  }

  /** Lets a long text get a name, unless a part of it is left out, which may differ between uses. */
  addText(text: string, noun: string): void {
    // A checksum stands for the bytes that are left out.
    const rest = text.replace(/<(?:bytes|hex) .{33,65}, \d+ bytes, checksum \w+>/g, '')
    const isWhole = !/…|<\d+ bytes>/.test(rest)
    if (isWhole && text.length >= namedArgumentLengthMin && !this.nouns.has(text))
      this.nouns.set(text, noun)
  }

  /**
   * Replaces the long values that recur in some steps by names: `$entry1={…}` defines one where it
   * first appears. The steps for which `isWhole` is true keep their values.
   */
  nameRecurringValues(
    steps: readonly (readonly string[])[],
    isWhole: (index: number) => boolean,
  ): string[][] {
    const result = steps.map((clauses) => [...clauses])
    const open = result.filter((_, index) => !isWhole(index))
    const nouns: string[] = []
    // A value comes before its parts, which then count only once. No printed text has a zero byte.
    for (const [text, noun] of sortBy(this.nouns, ([{ length }]) => -length)) {
      if (sumBy(open.flat(), (clause) => clause.split(text).length - 1) < 2) continue
      const mark = `\0${nouns.push(noun) - 1}\0`
      let uses = 0
      replaceInSteps(open, text, () => (uses++ === 0 ? `${mark}=${text}` : mark))
    }
    // The names are numbered in the order in which they appear.
    const counts = new Map<string, number>()
    const names = new Map<string, string>()
    replaceInSteps(open, /\0\d+\0/g, (mark) => {
      const noun = nouns[Number(mark.slice(1, -1))]!
      return getOrCreate(names, mark, () => `$${noun}${increment(counts, noun)}`)
    })
    return result
  }

  private compact(value: unknown, noun: string | undefined, depth: number): unknown {
    let compacted = value
    if (value instanceof Uint8Array) compacted = new FormattedValue(describeBytes(value))
    else if (typeof value === 'string' && isBinary(value)) compacted = quoteBinary(value)
    else if (Array.isArray(value) && depth < depthMax)
      compacted = mergeRecords(value.map((item) => this.compact(item, noun ?? 'item', depth + 1)))
    else if (isRecord(value) && depth < depthMax)
      compacted = mapValues(value, (field, key) => this.compact(field, key, depth + 1))
    const text = shortJson(compacted, Infinity)
    if (noun !== undefined && text.length >= namedLengthMin)
      this.addText(text, /^[a-z]+$/i.test(noun) ? noun : 'value')
    return compacted
  }
}

function replaceInSteps(
  steps: readonly string[][],
  pattern: string | RegExp,
  replace: (match: string) => string,
): void {
  for (const clauses of steps)
    for (const [index, clause] of clauses.entries())
      clauses[index] = clause.replaceAll(pattern, replace)
}

/** Prints records that differ in at most one field once: `[3 × {term: 1, index: 4 | 5 | 6, …}]`. */
function mergeRecords(items: readonly unknown[]): unknown {
  const [first] = items
  if (items.length < 2 || !isRecord(first)) return items
  const keys = Object.keys(first)
  const isAlike = (item: unknown): item is Fields =>
    isRecord(item) && equal(Object.keys(item), keys)
  if (!items.every(isAlike)) return items
  const columns = keys.map((key) => items.map((item) => shortJson(item[key], Infinity)))
  const varying = columns.filter((texts) => new Set(texts).size > 1)
  if (varying.length > 1 || (varying.length === 1 && keys.length < mergedFieldsMin)) return items
  const fields = columns.map(
    (texts, index) => `${keys[index]}: ${varying.includes(texts) ? texts.join(' | ') : texts[0]}`,
  )
  return new FormattedValue(`[${items.length} × {${fields.join(', ')}}]`)
}

function isBinary(text: string): boolean {
  return /[^\P{Cc}\t\n\r]/u.test(text)
}

/** Escapes bytes as `\x80`, and a run of zeros as `\0{12}`. */
function quoteBinary(text: string): FormattedValue {
  const escaped = text.replace(/\0{3,}|["\\]|[^ -~\u0100-\uffff]/g, (match) => {
    if (match.length > 1) return `\\0{${match.length}}`
    if (match === '"' || match === '\\') return `\\${match}`
    return `\\x${match.charCodeAt(0).toString(16).padStart(2, '0')}`
  })
  return new FormattedValue(`"${escaped}"`)
}

/** The characters from `start` to `end` of a string, which have become those up to `newEnd`. */
interface ChangedPart {
  readonly start: number
  end: number
  newEnd: number
}

/** Replaces the change of a long string by those of its parts: `page[8…10]: "ab" → "cd"`. */
export function splitStringChange<Each extends Change>(change: Each): Each[] {
  const { before, after, path } = change
  if (typeof before !== 'string' || typeof after !== 'string') return [change]
  if (Math.min(before.length, after.length) < partialLengthMin) return [change]
  if (isByteDescription(after)) return [change]
  const measure = (parts: readonly ChangedPart[]) =>
    sumBy(parts, ({ start, end, newEnd }) => end + newEnd - 2 * start + gapMin)
  const [parts] = sortBy([findOverwrites(before, after), [findReplacement(before, after)]], measure)
  if (measure(parts!) >= before.length + after.length) return [change]
  const quote = isBinary(before + after) ? quoteBinary : String
  return parts!.map(({ start, end, newEnd }) => ({
    ...change,
    path: [...path, { mapKey: `${start}…${end}` }],
    before: quote(before.slice(start, end)),
    after: quote(after.slice(start, newEnd)),
  }))
}

/** Compares position by position, as suits a page of a file. */
function findOverwrites(before: string, after: string): ChangedPart[] {
  const parts: ChangedPart[] = []
  let lastDifference = -Infinity
  for (let index = 0; index < Math.max(before.length, after.length); index++) {
    if (before[index] === after[index]) continue
    if (index - lastDifference > gapMin)
      parts.push({ start: findWordStart(before, index), end: 0, newEnd: 0 })
    const end = index + 1 + countWordRest(before, index + 1)
    parts.at(-1)!.end = Math.min(end, before.length)
    parts.at(-1)!.newEnd = Math.min(end, after.length)
    lastDifference = index
  }
  return parts
}

/** Leaves out what both strings start and end with, as suits an insertion into a text. */
function findReplacement(before: string, after: string): ChangedPart {
  const shorter = Math.min(before.length, after.length)
  let start = 0
  while (start < shorter && before[start] === after[start]) start++
  let suffix = 0
  while (start + suffix < shorter && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix++
  suffix -= countWordRest(before, before.length - suffix)
  return {
    start: findWordStart(before, start),
    end: before.length - suffix,
    newEnd: after.length - suffix,
  }
}

/** A part includes a little of the words at its ends, so that `1000` does not change as `0 → 5`. */
const wordRestMax = gapMin / 2 - 1

function findWordStart(text: string, index: number): number {
  return index - /\w*$/.exec(text.slice(Math.max(0, index - wordRestMax), index))![0].length
}

function countWordRest(text: string, index: number): number {
  return /^\w*/.exec(text.slice(index, index + wordRestMax))![0].length
}
