// A program's `Temporal`: Node's own classes, with the program's clock, time zone and locale.

import { addLocale, addLocaleAndZone } from '../../../platform/corpus/region/intl-defaults.ts'
import {
  createClockReaders,
  findTemporal,
  formatsInDefaultZone,
} from '../../../platform/corpus/region/temporal.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { now } from '../builtins/clocks.ts'
import { isInProcess } from '../emulated-process.ts'
import { warnAboutIntl } from './locale.ts'
import { programDefaults } from './time-zone.ts'

const native = findTemporal(globalThis)

/** Copies a namespace. The replaced members keep their attributes, and so stay non-enumerable. */
function copyNamespace(original: object, replacements: object): object {
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(original))
  return Object.assign(copy, replacements)
}

/** Empty if Node.js was built without Temporal. */
export const temporalGlobals: object = native
  ? {
      Temporal: copyNamespace(native, {
        Now: copyNamespace(native.Now, {
          ...mapValues(
            createClockReaders(native, programDefaults.getTimeZone),
            (read) => (zone?: unknown) => read(now(), zone),
          ),
          timeZoneId: programDefaults.getTimeZone,
        }),
      }),
    }
  : {}

const wrappers = new WeakSet<object>()
const classNames = Object.getOwnPropertyNames(native ?? {}).filter((name) => name !== 'Now')

/**
 * Makes `toLocaleString` use the program's zone and locale inside a process. The real prototypes are
 * changed, because all Temporal methods return instances of the real classes. Call it whenever a
 * process starts, since the replay of a failure from another region wraps these methods too.
 */
export function wrapTemporalFormats(): void {
  for (const name of classNames) {
    const { prototype } = Reflect.get(native!, name)
    if (wrappers.has(prototype.toLocaleString)) continue
    const addDefaults = (args: unknown[]) => {
      warnAboutIntl()
      return (formatsInDefaultZone(name) ? addLocaleAndZone : addLocale)(args, programDefaults)
    }
    prototype.toLocaleString = new Proxy(prototype.toLocaleString, {
      apply: (original, self, args) =>
        Reflect.apply(original, self, isInProcess() ? addDefaults(args) : args),
    })
    wrappers.add(prototype.toLocaleString)
  }
}
