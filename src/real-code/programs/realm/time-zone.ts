// The local time of a program, which follows its variable `TZ`. A *local time* below is a number of
// ms that, read as UTC, gives the date and time on a clock in the zone.

import { addLocaleAndZone } from '../../../platform/corpus/region/intl-defaults.ts'
import { localMethods } from '../../../platform/corpus/region/local-dates.ts'
import { utcRules, ZoneRules } from '../../../platform/corpus/region/zone-rules.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { currentProcess, isInProcess } from '../emulated-process.ts'
import { getEnvironment } from '../variables.ts'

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

/** The defaults of `Intl` in the running program. */
export const programDefaults = {
  getLocale: (): string => 'en-US',
  getTimeZone: (): string => findTimeZone()?.timeZone ?? 'UTC',
}

/** Returns the instant of a local time in the zone of the running program. */
export function fromLocalTime(localTime: number): number {
  return findTimeZone()?.toUtc(localTime) ?? localTime
}

/** Makes the dates with this prototype use the zone and the locale of the running program. */
export function defineLocalMethods(prototype: Date): void {
  const define = (name: string, value: (this: Date, ...args: unknown[]) => unknown) =>
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true })
  for (const [name, method] of Object.entries(localMethods))
    define(name, function (...args) {
      return method(this, findTimeZone() ?? utcRules, args)
    })
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'] as const) {
    const original = prototype[name]
    define(name, function (...args) {
      return Reflect.apply(original, this, addLocaleAndZone(args, programDefaults))
    })
  }
}
