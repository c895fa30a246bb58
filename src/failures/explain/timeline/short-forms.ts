// Shortens the random ids and the clock readings in the text of a report. Different values get
// different forms: an id keeps as much as tells it from all others, and a time is not rounded.

import { epoch, epochDay } from '../../../simulator/kernel/epoch.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

const idPatterns = [
  // A UUID.
  /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/,
  // A hash, a ULID or a token, in which letters and digits alternate as they do in no name.
  /(?=(?:[a-z]*\d+(?=[a-z])){3})[a-z\d]{20,64}/,
]
/** What stands beside `…` is only a part of a value. */
const randomId = new RegExp(
  `(?<![a-z\\d…\\\\%])(?:${idPatterns.map(({ source }) => source).join('|')})(?![a-z\\d…])`,
  'gi',
)
const unixTime = /(?<![a-z\d…]|\d\.)\d{13}(?![a-z\d…]|\.\d)/gi
const isoTime = new RegExp(`${epochDay}T(\\d\\d):([0-5]\\d):([0-5]\\d)\\.(\\d{3})Z`, 'g')

const prefixLengthMin = 4
/** A reading that is further from the start of the run, in ms, is clearer as it is. */
const offsetMax = 86_400_000

export const clockLegend = `@ marks a clock reading, counted from ${epoch} (${epochDay}T00:00Z).`

/** @param texts All texts whose ids must stay distinct. */
export function createShortener(texts: readonly string[]): (text: string) => string {
  const ids = [...new Set(texts.flatMap((text) => text.match(randomId) ?? []))].sort()
  const forms = new Map(
    ids.map((id, index) => {
      const shared = [ids[index - 1], ids[index + 1]].map((other) => countShared(id, other ?? ''))
      const length = Math.max(prefixLengthMin, Math.max(...shared) + 1)
      return [id, length < id.length - 1 ? `${id.slice(0, length)}…` : id]
    }),
  )
  return (text) => shortenReadings(text.replace(randomId, (id) => forms.get(id) ?? id))
}

export function isUnixTime(value: unknown): boolean {
  return typeof value === 'number' && Math.abs(value - epoch) <= offsetMax
}

export function hasClockReading(text: string): boolean {
  return shortenReadings(text) !== text
}

/** Removes the timestamp that starts a line of a log, if it only repeats the time `at`. */
export function omitTimestamp(line: string, at: Micros): string {
  const now = `ISO${shortenReadings(String(epoch + Math.floor(at / 1_000)))}`
  return line.replace(/^\[?(\S+Z)\]? /, (match, time) =>
    shortenReadings(time) === now ? '' : match,
  )
}

/** Makes texts equal that differ only in random ids and clock readings. */
export function maskIdsAndTimes(text: string): string {
  return text
    .replace(randomId, '#')
    .replace(/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?/g, '#')
    .replace(/\b\d{10}(?:\d{3})?\b/g, (digits) =>
      Math.abs(Number(digits.padEnd(13, '0')) - epoch) <= offsetMax ? '#' : digits,
    )
}

function shortenReadings(text: string): string {
  const format = (offset: number) =>
    Math.abs(offset) < 1_000 ? `@${offset}ms` : `@${offset / 1_000}s`
  return text
    .replace(unixTime, (digits) => {
      const offset = Number(digits) - epoch
      return Math.abs(offset) <= offsetMax ? format(offset) : digits
    })
    .replace(isoTime, (_, hours, minutes, seconds, fraction) => {
      const wholeSeconds = (Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)
      return `ISO${format(wholeSeconds * 1_000 + Number(fraction))}`
    })
}

function countShared(a: string, b: string): number {
  let length = 0
  while (length < a.length && a[length] === b[length]) length++
  return length
}
