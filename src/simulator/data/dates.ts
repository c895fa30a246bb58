// The simulator's only uses of `Date`. None reads a clock or the machine's time zone.

/** Creates a date from ms since the Unix epoch. */
export function createDate(time: number): object {
  return new Date(time)
}

/** Takes the instant that a time without a zone would be in UTC, and returns the actual one. */
type LocalTimeResolver = (time: number) => number

const inUtc: LocalTimeResolver = (time) => time

/** The native `parse`, except that a time without a zone is read as UTC. */
export function parseInUtc(
  value: unknown,
  parse: (text: string) => number,
  resolve = inUtc,
): number {
  const text = String(value).trim()
  if (
    /^[+-]?\d{4,6}(-\d\d){0,2}$|(\dZ|:\d\d(\.\d+)? ?[+-]\d\d:?\d\d)$|\b(GMT|UTC?|[ECMP][SD]T)\b/i.test(
      text,
    )
  )
    return parse(text)
  return resolve(parse(/\dT\d/.test(text) ? `${text}Z` : `${text} UTC`))
}

/** Turns one or more arguments of `new Date` into one that means the same in UTC. */
export function toUtcArgument(
  args: readonly unknown[],
  native: Pick<DateConstructor, 'parse' | 'UTC'>,
  resolve = inUtc,
): unknown {
  if (args.length > 1) return resolve(Reflect.apply(native.UTC, null, args))
  return typeof args[0] === 'string' ? parseInUtc(args[0], native.parse, resolve) : args[0]
}

/** Makes UTC the local time zone, and en-US the default locale, of the dates with this prototype. */
export function defineUtcMethods(prototype: Date): void {
  const define = (name: string, value: (this: Date, ...args: never[]) => unknown) =>
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true })
  for (const name of Object.getOwnPropertyNames(Date.prototype)) {
    const method = Reflect.get(Date.prototype, name)
    if (/^[gs]etUTC/.test(name)) define(name.replace('UTC', ''), method)
    if (name.startsWith('toLocale'))
      define(name, function (locale: unknown = 'en-US', options?: { timeZone?: string }) {
        return method.call(this, locale, { ...options, timeZone: options?.timeZone ?? 'UTC' })
      })
  }
  define('getTimezoneOffset', function () {
    return Number.isNaN(this.getTime()) ? Number.NaN : 0
  })
  define('getYear', function () {
    return this.getUTCFullYear() - 1_900
  })
  define('setYear', function (value: number) {
    const year = Math.trunc(value)
    return this.setUTCFullYear(year >= 0 && year <= 99 ? year + 1_900 : year)
  })
  define('toDateString', function () {
    return this.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+).*/, '$1 $3 $2 $4')
  })
  define('toTimeString', function () {
    return this.toUTCString().replace(/.* (\S+) GMT/, '$1 GMT+0000 (Coordinated Universal Time)')
  })
  define('toString', function () {
    return Number.isNaN(this.getTime())
      ? 'Invalid Date'
      : `${this.toDateString()} ${this.toTimeString()}`
  })
}
