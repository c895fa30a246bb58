// Gives `Date` another local time zone, where the real one cannot be changed: in a thread, a program
// or a browser. Each local method is its UTC counterpart on a shifted time, as in ECMA-262 §21.4.4.

import { parseInUtc, toUtcArgument } from '../../../simulator/data/dates.ts'
import { getDatePrototype } from './intl-defaults.ts'
import type { Patches } from './patches.ts'
import { type LocalTimeRules, minuteMs } from './zone-rules.ts'

type LocalMethod = (date: Date, rules: LocalTimeRules, args: unknown[]) => unknown

const HostDate = Date
const hostPrototype = getDatePrototype(globalThis)
const { getTime, setTime } = hostPrototype

/** Returns a date whose UTC fields are the local fields of the given one. */
function shift(date: Date, rules: LocalTimeRules): Date {
  const time = getTime.call(date)
  return new HostDate(time + rules.getOffsetMs(time))
}

function toLocalMethod(utcName: string): [name: string, method: LocalMethod] {
  const inUtc: (...args: unknown[]) => number = Reflect.get(hostPrototype, utcName)
  const method: LocalMethod = (date, rules, args) => {
    const result = inUtc.apply(shift(date, rules), args)
    return utcName.startsWith('get') ? result : setTime.call(date, rules.toUtc(result))
  }
  return [utcName.replace('UTC', ''), method]
}

function formatDay(date: Date, rules: LocalTimeRules): string {
  const text = shift(date, rules).toUTCString()
  return text.replace(/^(\w+), (\d+) (\w+) (\S+).*/, '$1 $3 $2 $4')
}

function formatTime(date: Date, rules: LocalTimeRules): string {
  const text = shift(date, rules).toUTCString()
  return text.replace(/.* (\S+ GMT)/, (_, clock) => clock + rules.describe(getTime.call(date)))
}

/** These also depend on the locale, in which they name the zone. */
export const timeTextMethods: Readonly<Record<string, LocalMethod>> = {
  toTimeString: formatTime,
  toString: (date: Date, rules: LocalTimeRules) =>
    Number.isNaN(getTime.call(date))
      ? 'Invalid Date'
      : `${formatDay(date, rules)} ${formatTime(date, rules)}`,
}

/** The methods of `Date` that depend on the time zone, except those that use `Intl`. */
export const localMethods: Readonly<Record<string, LocalMethod>> = {
  ...Object.fromEntries(
    Object.getOwnPropertyNames(hostPrototype)
      .filter((name) => name.includes('etUTC'))
      .map(toLocalMethod),
  ),
  getTimezoneOffset: (date, rules) =>
    0 - Math.trunc(rules.getOffsetMs(getTime.call(date)) / minuteMs),
  getYear: (date, rules) => shift(date, rules).getUTCFullYear() - 1_900,
  setYear(date, rules, [year]) {
    const fullYear = new HostDate(HostDate.UTC(Number(year), 0)).getUTCFullYear()
    return setTime.call(date, rules.toUtc(shift(date, rules).setUTCFullYear(fullYear)))
  },
  toDateString: formatDay,
  ...timeTextMethods,
}

/** @param getRules Is called whenever code depends on the zone. */
export function replaceDateMethods(
  realm: typeof globalThis,
  patches: Patches,
  getRules: () => LocalTimeRules,
  methods: typeof localMethods,
): void {
  for (const [name, method] of Object.entries(methods))
    patches.replace<Date>(getDatePrototype(realm), name, (date, args) =>
      method(date, getRules(), args),
    )
}

/** Replaces the local methods, and the zone in which the constructor and `parse` read a time. */
export function imitateLocalDates(
  realm: typeof globalThis,
  patches: Patches,
  getRules: () => LocalTimeRules,
): void {
  const { parse, UTC } = realm.Date
  const resolve = (local: number) => getRules().toUtc(local)
  replaceDateMethods(realm, patches, getRules, localMethods)
  patches.replace(realm.Date, 'parse', (_, [text]) => parseInUtc(text, parse, resolve))
  patches.replaceArguments(realm, 'Date', (args) =>
    args.length === 0 ? args : [toUtcArgument(args, { parse, UTC }, resolve)],
  )
}
