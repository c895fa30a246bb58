// Makes `Intl`, locale methods and cloned dates independent of the real locale and time zone.

import { addLocale, addLocaleAndZone } from '../../../platform/corpus/region/intl-defaults.ts'
import { createDate, now } from '../builtins/clocks.ts'
import { currentProcess } from '../emulated-process.ts'
import { programDefaults } from './time-zone.ts'

export function warnAboutIntl(): void {
  currentProcess().warnVersionDependent('the data of Intl')
}

/**
 * Fills in the argument at `localeIndex` of a method such as `toLocaleString`. The loader knows such
 * a call only by its name, and the method may be the program's own, so any other string is kept.
 */
export function inLocale(localeIndex: number, ...args: unknown[]): unknown[] {
  warnAboutIntl()
  const locales = args[localeIndex]
  if (locales === undefined || locales === 'default') args[localeIndex] = 'en-US'
  else if (Array.isArray(locales)) args[localeIndex] = [...locales, 'en-US']
  return args
}

/** An `Intl` that defaults to the program's zone, to en-US, and to the node's current time. */
export const intl = Object.create(Intl)

for (const name of Object.getOwnPropertyNames(Intl)) {
  const Class = Reflect.get(Intl, name)
  const construct = (args: unknown[], target: typeof Class): object => {
    warnAboutIntl()
    if (name !== 'DateTimeFormat')
      return Reflect.construct(Class, addLocale(args, programDefaults, Class), target)
    const format: object = Reflect.construct(Class, addLocaleAndZone(args, programDefaults), target)
    for (const member of ['format', 'formatToParts']) {
      const method = Reflect.get(format, member).bind(format)
      Object.defineProperty(format, member, { value: (date = now()) => method(date) })
    }
    return format
  }
  if ('supportedLocalesOf' in Class)
    intl[name] = new Proxy(Class, {
      construct: (_, args, target) => construct(args, target),
      apply: (_, __, args) => construct(args, Class),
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
