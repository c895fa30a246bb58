// A page cannot choose the locale or the time zone of its worker. So every sandbox replaces the
// built-ins that read them, and an answer sees en-US and UTC on any host.

import { defineUtcMethods, parseInUtc, toUtcArgument } from '../../../simulator/data/dates.ts'

const LOCALE = 'en-US'

type Method = (...args: unknown[]) => unknown

/** A sandbox may serve several attempts. */
let isFixed = false

/** Makes en-US and UTC the defaults of the current realm, for good. */
export function fixLocale(): void {
  if (isFixed) return
  isFixed = true
  fixDate()
  for (const { prototype } of [Number, BigInt, String, Date])
    for (const name of Object.getOwnPropertyNames(prototype))
      if (name.startsWith('toLocale')) replaceArguments(prototype, name, addLocale)
  replaceArguments(String.prototype, 'localeCompare', ([other, ...rest]) => [
    other,
    ...addLocale(rest),
  ])
  for (const name of Object.getOwnPropertyNames(Intl))
    if ('supportedLocalesOf' in Reflect.get(Intl, name)) replaceArguments(Intl, name, addLocale)
}

function fixDate(): void {
  const { parse, UTC } = Date
  defineUtcMethods(Date.prototype)
  Date.parse = (text) => parseInUtc(text, parse)
  replaceArguments(globalThis, 'Date', (args) =>
    args.length === 0 ? args : [toUtcArgument(args, { parse, UTC })],
  )
  replaceArguments(Intl, 'DateTimeFormat', ([locales, options]) => [
    locales,
    { ...Object(options), timeZone: Object(options).timeZone ?? 'UTC' },
  ])
}

/** The host's locale would also stand in for one that is unknown. */
function addLocale([locales, ...rest]: unknown[]): unknown[] {
  if (locales === undefined) return [LOCALE, ...rest]
  const { getCanonicalLocales } = Intl as unknown as Record<string, (locales: unknown) => string[]>
  return [[...getCanonicalLocales!(locales), LOCALE], ...rest]
}

/** Wraps a method or a class. */
function replaceArguments(
  owner: object,
  name: string,
  replace: (args: unknown[]) => unknown[],
): void {
  const original: Method = Reflect.get(owner, name)
  const wrapper = new Proxy(original, {
    apply: (_, self, args) => Reflect.apply(original, self, replace(args)),
    construct: (_, args, target) => Reflect.construct(original, replace(args), target),
  })
  if (original.prototype !== undefined) original.prototype.constructor = wrapper
  Reflect.set(owner, name, wrapper)
}
