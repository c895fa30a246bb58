// Makes `Intl`, locale methods and cloned dates independent of the real locale and time zone.

import { createDate, now } from '../builtins/clocks.ts'
import { currentProcess } from '../emulated-process.ts'
import { getTimeZoneId } from './time-zone.ts'

/**
 * Fills in the locale argument at `localeIndex`, so that a call never falls back to the real
 * machine's locale.
 */
export function inLocale(localeIndex: number, ...args: unknown[]): unknown[] {
  currentProcess().warnVersionDependent('the data of Intl')
  const locales = args[localeIndex]
  if (locales === undefined || locales === 'default') args[localeIndex] = 'en-US'
  else if (Array.isArray(locales)) args[localeIndex] = [...locales, 'en-US']

  return args
}

/** Fills in the program's zone among the options of a date format. */
export function addTimeZone(options: unknown): object {
  return { ...Object(options), timeZone: Object(options).timeZone ?? getTimeZoneId() }
}

/** Creates a formatter that defaults to the program's zone and to the node's current time. */
function createDateTimeFormat(
  Class: typeof Intl.DateTimeFormat,
  [locales, options]: unknown[],
  target: typeof Class,
): object {
  const format = Reflect.construct(Class, [locales, addTimeZone(options)], target)
  for (const name of ['format', 'formatToParts'] as const) {
    const method = format[name].bind(format)
    Object.defineProperty(format, name, { value: (date = now()) => method(date) })
  }
  return format
}

/** An `Intl` that defaults to the program's zone and en-US. */
export const intl = Object.create(Intl)

for (const name of Object.getOwnPropertyNames(Intl)) {
  const Class = Reflect.get(Intl, name)
  const make = name === 'DateTimeFormat' ? createDateTimeFormat : Reflect.construct
  if ('supportedLocalesOf' in Class)
    intl[name] = new Proxy(Class, {
      construct: (_, args, target) => make(Class, inLocale(0, ...args), target as typeof Class),
      apply: (_, __, args) => make(Class, inLocale(0, ...args), Class),
    })
}

/**
 * Wraps a native cloning function so that the dates in its result use the program's time zone
 * instead of the real machine's.
 */
export function withProgramDates(copy: (...args: never[]) => unknown): typeof copy {
  return (...args) => {
    const result = copy(...args)
    const values = new Set([result])
    for (const value of values)
      if (value instanceof Date) Object.setPrototypeOf(value, Object.getPrototypeOf(createDate(0)))
      else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value))
        for (const inner of value instanceof Map || value instanceof Set
          ? value
          : Object.values(value))
          values.add(inner)
    return result
  }
}
