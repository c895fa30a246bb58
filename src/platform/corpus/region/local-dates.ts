// Gives `Date` another local time zone, in a thread: only the main thread can change the real one.
// Each local method is its UTC counterpart on a shifted time, as in ECMA-262 §21.4.4. The offsets
// come from `Intl`, which has the same data as `Date`.

import { parseInUtc } from '../../../simulator/data/dates.ts'
import { getDatePrototype } from './intl-defaults.ts'
import type { Patches } from './patches.ts'
import { minuteMs, type ZoneRules } from './zone-rules.ts'

/** @param getRules Is called whenever code depends on the zone. */
export function imitateLocalDates(
  realm: typeof globalThis,
  patches: Patches,
  getRules: () => ZoneRules,
): void {
  const { Date: HostDate } = realm
  const { parse, UTC } = HostDate
  const prototype = getDatePrototype(realm)
  const { getTime, setTime } = prototype
  const getOffsetMs = (date: Date) => getRules().getOffsetMs(getTime.call(date))
  const shift = (date: Date) => new HostDate(getTime.call(date) + getOffsetMs(date))
  const setLocal = (date: Date, local: number) => setTime.call(date, getRules().toUtc(local))
  const replace = (name: string, method: (date: Date, args: unknown[]) => unknown) =>
    patches.replace(prototype, name, method)

  for (const name of Object.getOwnPropertyNames(prototype).filter((it) => it.includes('etUTC'))) {
    const inUtc = (date: Date, args: unknown[]): number =>
      Reflect.apply(Reflect.get(prototype, name), shift(date), args)
    replace(
      name.replace('UTC', ''),
      name.startsWith('get') ? inUtc : (date, args) => setLocal(date, inUtc(date, args)),
    )
  }
  replace('getTimezoneOffset', (date) => 0 - Math.trunc(getOffsetMs(date) / minuteMs))
  replace('getYear', (date) => shift(date).getUTCFullYear() - 1_900)
  replace('setYear', (date, [year]) => {
    const fullYear = new HostDate(UTC(Number(year), 0)).getUTCFullYear()
    return setLocal(date, shift(date).setUTCFullYear(fullYear))
  })

  replace('toDateString', (date) =>
    shift(date)
      .toUTCString()
      .replace(/^(\w+), (\d+) (\w+) (\S+).*/, '$1 $3 $2 $4'),
  )

  const parseLocal = (text: string) =>
    parseInUtc(text, (zoned) =>
      zoned === text.trim() ? parse(zoned) : getRules().toUtc(parse(zoned)),
    )
  patches.replace(HostDate, 'parse', (_, [text]) => parseLocal(String(text)))
  patches.replaceArguments(realm, 'Date', (args) => {
    if (args.length > 1) return [getRules().toUtc(Reflect.apply(UTC, null, args))]
    return typeof args[0] === 'string' ? [parseLocal(args[0])] : args
  })
}

/** The text of a time names its zone, in the default locale. */
export function imitateTimeTexts(
  realm: typeof globalThis,
  patches: Patches,
  getRules: () => ZoneRules,
): void {
  const prototype = getDatePrototype(realm)
  const formatTime = (time: number) => {
    const offset = getRules().getOffsetMs(time)
    const clock = new Date(time + offset).toUTCString().slice(-12)
    return clock + getRules().describe(time)
  }
  for (const name of ['toString', 'toTimeString'])
    patches.replace<Date>(prototype, name, (date, _, callOriginal) => {
      const time = prototype.getTime.call(date)
      if (Number.isNaN(time)) return callOriginal()
      const day = name === 'toString' ? `${prototype.toDateString.call(date)} ` : ''
      return day + formatTime(time)
    })
}
