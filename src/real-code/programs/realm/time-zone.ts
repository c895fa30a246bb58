// The local time of a program, which follows its variable `TZ`. A *local time* below is a number of
// ms that, read as UTC, gives the date and time on a clock in the zone.

import { minuteMs, ZoneRules } from '../../../platform/corpus/region/zone-rules.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { currentProcess, isInProcess } from '../emulated-process.ts'
import { getEnvironment } from '../variables.ts'

const NodeDate = Date

const zones = new Map<string, ZoneRules>()

/** Returns the zone of the running program; `null` for UTC. Ends the run if the zone is unknown. */
export function findTimeZone(): ZoneRules | null {
  const variable = isInProcess() ? getEnvironment().TZ : undefined
  if (variable === undefined || /^:?((Etc\/)?UTC0?)?$/.test(variable)) return null
  const owner = currentProcess()
  owner.warnVersionDependent('the data of Intl')
  try {
    return getOrCreate(zones, variable, () => new ZoneRules(variable.replace(/^:/, ''), 'en-US'))
  } catch {
    return owner.abortUnsupported(
      `local time with TZ=${variable}`,
      'give that variable the name of a zone, such as Europe/Berlin',
    )
  }
}

export function getTimeZoneId(): string {
  return findTimeZone()?.timeZone ?? 'UTC'
}

/** Returns the instant of a local time in the zone of the running program. */
export function fromLocalTime(localTime: number): number {
  return findTimeZone()?.toUtc(localTime) ?? localTime
}

type DateMethod = (this: Date, ...args: unknown[]) => unknown
type ZonedMethod = (date: Date, zone: ZoneRules, inUtc: DateMethod, args: unknown[]) => unknown

/** Makes the local methods of a prototype, which compute in UTC, follow the program's zone. */
export function defineZonedMethods(prototype: Date): void {
  const { getTime, setTime } = NodeDate.prototype
  const toLocalDate = (date: Date, zone: ZoneRules) =>
    new NodeDate(getTime.call(date) + zone.getOffsetMs(getTime.call(date)))
  const define = (names: RegExp, zoned: ZonedMethod) => {
    for (const name of Object.getOwnPropertyNames(prototype).filter((it) => names.test(it))) {
      const inUtc: DateMethod = Reflect.get(prototype, name)
      Reflect.set(prototype, name, function (this: Date, ...args: unknown[]) {
        const zone = findTimeZone()
        return zone === null ? inUtc.apply(this, args) : zoned(this, zone, inUtc, args)
      })
    }
  }
  define(/^get(?!TimezoneOffset)|^toDateString$/, (date, zone, inUtc) =>
    inUtc.call(toLocalDate(date, zone)),
  )
  define(/^set/, (date, zone, inUtc, args) =>
    setTime.call(date, zone.toUtc(inUtc.apply(toLocalDate(date, zone), args) as number)),
  )
  define(/^getTimezoneOffset$/, (date, zone) =>
    Math.trunc(0 - zone.getOffsetMs(getTime.call(date)) / minuteMs),
  )
  define(/^toTimeString$/, (date, zone, inUtc) =>
    String(inUtc.call(toLocalDate(date, zone))).replace(/\+.*/, () =>
      zone.describe(getTime.call(date)),
    ),
  )
  define(/^toLocale/, (date, { timeZone }, inUtc, [locale, options]) =>
    inUtc.call(date, locale, {
      ...Object(options),
      timeZone: Object(options).timeZone ?? timeZone,
    }),
  )
}
