// The local time of a program, which follows its variable `TZ`. A *local time* below is a number of
// ms that, read as UTC, gives the date and time on a clock in the zone.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { currentProcess, isInProcess } from '../emulated-process.ts'
import { getEnvironment } from '../variables.ts'

const NodeDate = Date
const { DateTimeFormat } = Intl

const MINUTE_MS = 60_000
const DAY_MS = 86_400_000

class TimeZone {
  readonly name: string
  private readonly offsetFormat: Intl.DateTimeFormat
  private readonly nameFormat: Intl.DateTimeFormat

  /** @throws RangeError if `Intl` does not know the name. */
  constructor(timeZone: string) {
    this.name = timeZone
    this.offsetFormat = new DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
    this.nameFormat = new DateTimeFormat('en-US', { timeZone, timeZoneName: 'long' })
  }

  /** Returns by how many ms the local time is ahead of UTC at an instant. */
  getOffset(time: number): number {
    if (Number.isNaN(new NodeDate(time).getTime())) return Number.NaN
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(this.offsetFormat.format(time)) ?? []
    const offset = (60 * Number(hours) + Number(minutes)) * MINUTE_MS + 1_000 * Number(seconds)
    return sign === '-' ? -offset : offset
  }

  /** A local time that is skipped or repeated has the offset before the change (ECMA-262, `UTC`). */
  toInstant(localTime: number): number {
    const [before, after] = [this.getOffset(localTime - DAY_MS), this.getOffset(localTime + DAY_MS)]
    const fits = (offset: number) => this.getOffset(localTime - offset) === offset
    return localTime - (before !== after && !fits(before) && fits(after) ? after : before)
  }

  /** Such as `GMT+0900 (Japan Standard Time)`. */
  describe(time: number): string {
    const offset = this.getOffset(time)
    const digits = new NodeDate(Math.abs(offset)).toISOString().slice(11, 16).replace(':', '')
    const { value } = this.nameFormat.formatToParts(time).at(-1)!
    return `GMT${offset < 0 ? '-' : '+'}${digits} (${value})`
  }
}

const zones = new Map<string, TimeZone>()

/** Returns the zone of the running program; `null` for UTC. Ends the run if the zone is unknown. */
export function findTimeZone(): TimeZone | null {
  const variable = isInProcess() ? getEnvironment().TZ : undefined
  if (variable === undefined || /^:?((Etc\/)?UTC0?)?$/.test(variable)) return null
  const owner = currentProcess()
  owner.warnVersionDependent('the data of Intl')
  try {
    return getOrCreate(zones, variable, () => new TimeZone(variable.replace(/^:/, '')))
  } catch {
    return owner.abortUnsupported(
      `local time with TZ=${variable}`,
      'give that variable the name of a zone, such as Europe/Berlin',
    )
  }
}

/** Returns the instant of a local time in the zone of the running program. */
export function fromLocalTime(localTime: number): number {
  return findTimeZone()?.toInstant(localTime) ?? localTime
}

type DateMethod = (this: Date, ...args: unknown[]) => unknown
type ZonedMethod = (date: Date, zone: TimeZone, inUtc: DateMethod, args: unknown[]) => unknown

/** Makes the local methods of a prototype, which compute in UTC, follow the program's zone. */
export function defineZonedMethods(prototype: Date): void {
  const { getTime, setTime } = NodeDate.prototype
  const toLocalDate = (date: Date, zone: TimeZone) =>
    new NodeDate(getTime.call(date) + zone.getOffset(getTime.call(date)))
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
    setTime.call(date, zone.toInstant(inUtc.apply(toLocalDate(date, zone), args) as number)),
  )
  define(/^getTimezoneOffset$/, (date, zone) =>
    Math.trunc(0 - zone.getOffset(getTime.call(date)) / MINUTE_MS),
  )
  define(/^toTimeString$/, (date, zone, inUtc) =>
    String(inUtc.call(toLocalDate(date, zone))).replace(/GMT.*/, () =>
      zone.describe(getTime.call(date)),
    ),
  )
  define(/^toLocale/, (date, { name }, inUtc, [locale, options]) =>
    inUtc.call(date, locale, { ...Object(options), timeZone: Object(options).timeZone ?? name }),
  )
}
