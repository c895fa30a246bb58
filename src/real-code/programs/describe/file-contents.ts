// Formats the contents of files and their changes, without credentials. JSON is printed as values,
// whether it is a whole file or a line of a log. All `bytes` here have one character per byte.

import { splitStringChange } from '../../../failures/explain/timeline/value-text.ts'
import type { Change } from '../../../simulator/data/change.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { abbreviateIfLong } from '../../../simulator/trace/abbreviate.ts'
import { escapeBytes, hasBinaryBytes, quoteBinary } from '../../../simulator/trace/binary-text.ts'
import {
  describeSecret,
  hideChangedCredentials,
  hideCredentials,
  showsSecrets,
} from '../../../simulator/trace/credentials.ts'
import { findNamedCredentials, replaceSpans } from '../../../simulator/trace/named-credentials.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import {
  detailedStyle,
  formatChange,
  formatPath,
  listStateChanges,
} from '../../../simulator/trace/state-changes.ts'

/** Of more bytes, only the two ends are printed, unless a write compares them. */
export const SMALL_SIZE_MAX = 16_384

/** In characters. */
const VALUE_LENGTH = 140
const LISTED_ITEMS_PER_END = 2
const LISTED_FIELDS_PER_END = 4
/** A batch of tuples has two levels. */
const LIST_DEPTH_MAX = 2

/** `JSON.parse` would round such an integer. */
const LONG_INTEGER = /[:,[]\s*-?\d{16,}\s*[,}\]]/
const BINARY_BYTE = /[^\t\n\r -\xff]/

/** Replaces the middle of a long list by a count. */
export function abridge<Item>(
  items: readonly Item[],
  noun: string,
  format: (item: Item) => string = String,
  countPerEnd = LISTED_ITEMS_PER_END,
): string[] {
  const omitted = items.length - 2 * countPerEnd
  if (omitted <= 1) return items.map(format)
  return [
    ...items.slice(0, countPerEnd).map(format),
    `… ${omitted} more ${noun}`,
    ...items.slice(-countPerEnd).map(format),
  ]
}

/** Formats data of any size, at a bounded cost. */
export function formatData(data: Buffer): string {
  if (data.length <= SMALL_SIZE_MAX) return formatContents(data.toString('latin1'))
  // These are long enough to hold the name of a credential that reaches into the printed part.
  const ends = [data.subarray(0, SMALL_SIZE_MAX / 2), data.subarray(-SMALL_SIZE_MAX / 2)]
  return quoteText(ends.map((end) => end.toString('latin1')).join('\n'), data)
}

/** Formats a whole file. */
export function formatContents(bytes: string): string {
  const value = parseJson(bytes)
  return value === undefined ? formatLines(bytes) : formatValue(hideCredentials(value))
}

/** Formats a part of a log. A line without its line break is quoted, even if it is JSON. */
export function formatLines(bytes: string): string {
  const lines = bytes.split(/(?<=\n)/)
  if (parseJson(lines[0]!) === undefined) return quoteText(bytes)
  const formatLine = (line: string) => {
    const value = line.endsWith('\n') ? parseJson(line) : undefined
    return value === undefined ? quoteText(line) : formatValue(hideCredentials(value))
  }
  return abridge(lines, 'lines', formatLine).join(', ')
}

/**
 * Formats how a file has changed: by fields if it is JSON, and otherwise by lines or bytes.
 * @param offset where `before` and `after` start in the file; both reach to its end
 */
export function formatDifference(before: string, after: string, offset: number): string {
  if (before === after) return 'unchanged'
  if (after === '' && offset === 0) return `${formatContents(before)} → empty`
  const [from, to] = offset === 0 ? [parseJson(before), parseJson(after)] : []
  if (from !== undefined && to !== undefined) return formatFields(listStateChanges(from, to))
  const { prefix, suffix } = measureCommonEnds(before, after)
  const removed = before.slice(prefix, before.length - suffix)
  const added = after.slice(prefix, after.length - suffix)
  const position = `at byte ${offset + prefix}`
  if (removed === '') return `+ ${formatLines(added)}${suffix > 0 ? ` ${position}` : ''}`
  if (added === '') return `- ${formatLines(removed)} ${suffix > 0 ? position : 'at the end'}`
  const [old, current] = [formatLines(removed), formatLines(added)]
  if (old === current)
    return `${current}, changed from byte ${offset + countEqualBytes(before, after)}`
  return `${old} → ${current}${offset + prefix + suffix > 0 ? ` ${position}` : ''}`
}

/** Each top-level field is abridged by itself, so that a long list hides no other change. */
function formatFields(changes: readonly Change[]): string {
  if (changes.length === 0) return 'the same values'
  const fields = [...groupBy(changes, ({ path }) => path[0]).values()]
  const formatField = (group: Change[]) => abridge(group, 'changes', formatFieldChange).join(', ')
  return abridge(fields, 'fields', formatField, LISTED_FIELDS_PER_END).join(', ')
}

function formatFieldChange(change: Change): string {
  const texts = splitStringChange(hideChangedCredentials(change)).map((part) =>
    part.kind === 'set' && part.before === undefined
      ? `${formatPath(part.path)} = ${formatValue(part.after)}`
      : formatChange(part, { ...detailedStyle, format: (value) => formatValue(value) }),
  )
  // A list that is the whole file has no path.
  return texts.join(', ').replace(/^:? /, '')
}

/** The ends cut no line, nor any text in binary data, which could part a credential from its name. */
function measureCommonEnds(before: string, after: string): { prefix: number; suffix: number } {
  const separator = BINARY_BYTE.test(before) || BINARY_BYTE.test(after) ? BINARY_BYTE : /\n/
  const isBoundary = (bytes: string, at: number) => at === 0 || separator.test(bytes[at - 1]!)
  let prefix = countEqualBytes(before, after)
  while (!isBoundary(before, prefix)) prefix--
  const suffixMax = Math.min(before.length, after.length) - prefix
  let suffix = 0
  while (suffix < suffixMax && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix++
  const hasWholeSuffix = (bytes: string) => isBoundary(bytes, bytes.length - suffix)
  while (suffix > 0 && !(hasWholeSuffix(before) && hasWholeSuffix(after))) suffix--
  return { prefix, suffix }
}

function countEqualBytes(before: string, after: string): number {
  let count = 0
  while (count < before.length && before[count] === after[count]) count++
  return count
}

/** Returns `undefined` unless the bytes are an object or array that can be printed exactly. */
function parseJson(bytes: string): unknown {
  if (!/^\s*[{[]/.test(bytes) || LONG_INTEGER.test(bytes)) return undefined
  try {
    return JSON.parse(Buffer.from(bytes, 'latin1').toString())
  } catch {
    return undefined
  }
}

/**
 * A long list keeps both ends, and a tuple such as `["put", key, value]` all its items, because the
 * first are what names a record.
 */
function formatValue(value: unknown, depth = 0): string {
  if (
    !Array.isArray(value) ||
    depth === LIST_DEPTH_MAX ||
    shortJson(value, Infinity).length <= VALUE_LENGTH
  )
    return abbreviateIfLong(value, VALUE_LENGTH)
  const countPerEnd = value.every(isObject) ? LISTED_ITEMS_PER_END : LISTED_FIELDS_PER_END
  return `[${abridge(value, 'items', (item) => formatValue(item, depth + 1), countPerEnd).join(', ')}]`
}

/** Long text keeps both ends, because a torn write shows at the end. */
function quoteText(bytes: string, data: Buffer = Buffer.from(bytes, 'latin1')): string {
  const spans = showsSecrets() ? [] : findNamedCredentials(bytes, { isFile: true })
  const text = replaceSpans(bytes, spans, (_, { credential }) => describeSecret(credential))
  if (hasBinaryBytes(text)) return quoteBinary(text, VALUE_LENGTH, data)
  if (text.length <= VALUE_LENGTH) return `'${escapeBytes(text)}'`
  const ends = [text.slice(0, VALUE_LENGTH / 2), text.slice(-VALUE_LENGTH / 2)]
  return `'${ends.map(escapeBytes).join('…')}' (${data.length} bytes)`
}
