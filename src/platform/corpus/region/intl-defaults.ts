// A process cannot change its default locale, so each call that would use it gets another as an
// argument. Likewise for the default time zone of a format.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { selfGuardingGlobals } from '../../../simulator/simulation/determinism-guard.ts'
import type { Patches } from './patches.ts'
import { findTemporal, formatsInDefaultZone } from './temporal.ts'

export interface IntlDefaults {
  /** Is called whenever code depends on the default. `undefined` keeps that of the machine. */
  readonly getLocale: () => string | undefined
  readonly getTimeZone: () => string | undefined
}

/** A class of `Intl`. Each has data for its own set of locales. */
type IntlService = { readonly name: string; supportedLocalesOf(locales: string): string[] }

const { Collator, DateTimeFormat } = Intl
const supportByLocale = new Map<string, boolean>()

function isSupported(locales: unknown, service: IntlService): boolean {
  const check = () => {
    try {
      return service.supportedLocalesOf(locales as string).length > 0
    } catch {
      // The built-in throws its own error, which belongs to the caller's realm.
      return true
    }
  }
  if (typeof locales !== 'string') return locales !== undefined && check()
  return getOrCreate(supportByLocale, `${service.name} ${locales}`, check)
}

/** Fills in the first argument. The default also stands in for an unknown locale, such as `default`. */
export function addLocale(
  [locales, ...rest]: unknown[],
  { getLocale }: IntlDefaults,
  service: IntlService = DateTimeFormat,
): unknown[] {
  return [isSupported(locales, service) ? locales : (getLocale() ?? locales), ...rest]
}

/** Fills in the arguments of a date format. */
export function addLocaleAndZone(args: unknown[], defaults: IntlDefaults): unknown[] {
  const [locales, options] = addLocale(args, defaults)
  const isGiven = options === null || Object(options).timeZone !== undefined
  const value = isGiven ? undefined : defaults.getTimeZone()
  if (value === undefined) return [locales, options]
  return [locales, Object.create(Object(options), { timeZone: { value } })]
}

export function replaceIntlDefaults(
  realm: typeof globalThis,
  patches: Patches,
  defaults: IntlDefaults,
): void {
  const { getLocale, getTimeZone } = defaults
  const replaceMethods = (prototype: object, add: typeof addLocaleAndZone) => {
    for (const name of Object.getOwnPropertyNames(prototype))
      if (name.startsWith('toLocale'))
        patches.replaceArguments(prototype, name, (args) => add(args, defaults))
  }

  for (const { prototype } of [realm.Number, realm.BigInt, realm.String])
    replaceMethods(prototype, addLocale)
  patches.replaceArguments(realm.String.prototype, 'localeCompare', ([other, ...rest]) => [
    other,
    ...addLocale(rest, defaults, Collator),
  ])
  replaceMethods(getDatePrototype(realm), addLocaleAndZone)

  const temporal = Object(findTemporal(realm))
  for (const name of Object.getOwnPropertyNames(temporal))
    replaceMethods(
      Object(temporal[name].prototype),
      formatsInDefaultZone(name) ? addLocaleAndZone : addLocale,
    )
  const now = Object(temporal.Now)
  patches.replace(now, 'timeZoneId', (_, __, read) => getTimeZone() ?? read())
  for (const name of Object.getOwnPropertyNames(now).filter((it) => it.endsWith('ISO'))) {
    const isSelfGuarding = selfGuardingGlobals?.has(now[name])
    patches.replaceArguments(now, name, ([zone = getTimeZone()]) => [zone])
    if (isSelfGuarding) selfGuardingGlobals!.add(now[name])
  }

  const navigatorPrototype = Object.getPrototypeOf(Object(Reflect.get(realm, 'navigator')))
  patches.replace(navigatorPrototype, 'language', (_, __, read) => getLocale() ?? read())
  // The original would cache the replaced language beyond the replay.
  patches.replace(navigatorPrototype, 'languages', (_, __, read) => {
    const locale = getLocale()
    return locale === undefined ? read() : Object.freeze([locale])
  })

  for (const name of Object.getOwnPropertyNames(realm.Intl)) {
    const service = Reflect.get(realm.Intl, name)
    const add = name === 'DateTimeFormat' ? addLocaleAndZone : addLocale
    if ('supportedLocalesOf' in service)
      patches.replaceArguments(realm.Intl, name, (args) => add(args, defaults, service))
  }
}

/** Fake timers may have installed a subclass. */
export function getDatePrototype(realm: typeof globalThis): Date {
  let { prototype } = realm.Date
  while (!Object.hasOwn(prototype, 'getTime')) prototype = Object.getPrototypeOf(prototype)
  return prototype
}
