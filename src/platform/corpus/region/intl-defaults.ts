// A process cannot change its default locale, so each call that would use it gets another as an
// argument. Likewise for the default time zone of a format.

import { selfGuardingGlobals } from '../../../simulator/simulation/determinism-guard.ts'
import type { Patches } from './patches.ts'
import { findTemporal, formatsInDefaultZone } from './temporal.ts'

export interface IntlDefaults {
  /** Is called whenever code depends on the default. `undefined` keeps that of the machine. */
  readonly getLocale: () => string | undefined
  readonly getTimeZone: () => string | undefined
  /** Gets the options of an object of `Intl` that is used now, but was created with other defaults. */
  readonly onEarlierObject: (options: { locale: string; timeZone?: string }) => void
}

export function replaceIntlDefaults(
  realm: typeof globalThis,
  patches: Patches,
  { getLocale, getTimeZone, onEarlierObject }: IntlDefaults,
): void {
  const { Intl: intl } = realm
  const addLocale = ([locales, ...rest]: unknown[]): unknown[] => {
    // The default also stands in for an unknown locale, such as `default`.
    const isGiven =
      locales !== undefined && intl.DateTimeFormat.supportedLocalesOf(locales as string).length > 0
    return [isGiven ? locales : (getLocale() ?? locales), ...rest]
  }
  const addZone = (args: unknown[]): unknown[] => {
    const [locales, options] = addLocale(args)
    if (options === null || Object(options).timeZone !== undefined) return [locales, options]
    return [locales, Object.create(Object(options), { timeZone: { value: getTimeZone() } })]
  }
  const replaceMethods = (prototype: object, change: typeof addLocale) => {
    for (const name of Object.getOwnPropertyNames(prototype))
      if (name.startsWith('toLocale')) patches.replaceArguments(prototype, name, change)
  }

  for (const { prototype } of [realm.Number, realm.BigInt, realm.String])
    replaceMethods(prototype, addLocale)
  patches.replaceArguments(realm.String.prototype, 'localeCompare', ([other, ...rest]) => [
    other,
    ...addLocale(rest),
  ])
  replaceMethods(getDatePrototype(realm), addZone)

  const temporal = Object(findTemporal(realm))
  for (const name of Object.getOwnPropertyNames(temporal))
    replaceMethods(
      Object(temporal[name].prototype),
      formatsInDefaultZone(name) ? addZone : addLocale,
    )
  const now = Object(temporal.Now)
  patches.replace(now, 'timeZoneId', (_, __, read) => getTimeZone() ?? read())
  for (const name of Object.getOwnPropertyNames(now).filter((it) => it.endsWith('ISO'))) {
    const isSelfGuarding = selfGuardingGlobals?.has(now[name])
    patches.replaceArguments(now, name, ([zone = getTimeZone()]) => [zone])
    if (isSelfGuarding) selfGuardingGlobals!.add(now[name])
  }

  const navigatorPrototype = Object.getPrototypeOf(Object(realm.navigator))
  patches.replace(navigatorPrototype, 'language', (_, __, read) => getLocale() ?? read())
  // The original would cache the replaced language beyond the replay.
  patches.replace(navigatorPrototype, 'languages', (_, __, read) => {
    const locale = getLocale()
    return locale === undefined ? read() : Object.freeze([locale])
  })

  const known = new WeakSet<object>()
  for (const name of Object.getOwnPropertyNames(intl)) {
    const { prototype, supportedLocalesOf } = Reflect.get(intl, name)
    if (supportedLocalesOf === undefined) continue
    const change = name === 'DateTimeFormat' ? addZone : addLocale
    patches.replaceArguments(intl, name, change, (created) => known.add(created))
    for (const member of Object.getOwnPropertyNames(prototype))
      if (member !== 'constructor' && member !== 'resolvedOptions')
        patches.replace<Intl.DateTimeFormat>(prototype, member, (self, args, callOriginal) => {
          if (!known.has(self)) onEarlierObject(self.resolvedOptions())
          known.add(self)
          return callOriginal(...args)
        })
  }
}

/** Fake timers may have installed a subclass. */
export function getDatePrototype(realm: typeof globalThis): Date {
  let { prototype } = realm.Date
  while (!Object.hasOwn(prototype, 'getTime')) prototype = Object.getPrototypeOf(prototype)
  return prototype
}
