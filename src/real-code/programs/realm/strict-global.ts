import { currentProcess, isInProcess } from '../emulated-process.ts'

/**
 * Globals of Node.js that a program may lack. They are absent instead of refused, so that packages
 * install their polyfills.
 */
const OPTIONAL_GLOBALS =
  /^(Performance(Entry|Mark|Measure|ObserverEntryList|ResourceTiming)?|EventSource|(local|session)?Storage)$/

/** Returns a proxy of a global object that throws for missing properties, as a variable does. */
export function createStrictGlobal(global: object): object {
  return new Proxy(global, {
    get(_, name) {
      if (name in global) return Reflect.get(global, name)
      const error = new ReferenceError(`${String(name)} is not defined`)
      if (!(name in globalThis && OPTIONAL_GLOBALS.test(String(name)) && isInProcess())) throw error
      return currentProcess().gaps.throwCatchable(
        error,
        `the global ${String(name)}`,
        'load a polyfill',
      )
    },
    set: (_, name, value) => Reflect.set(global, name, value),
  })
}
