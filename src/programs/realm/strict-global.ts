import { currentProcess, isInProcess } from '../emulated-process.ts'

/**
 * Globals of Node.js that a program may lack. They are absent instead of refused, so that packages
 * install their polyfills.
 */
const OPTIONAL_GLOBALS =
  /^(Performance(Entry|Mark|Measure|ObserverEntryList|ResourceTiming)?|(Subtle)?Crypto|(Close|Error)Event|EventSource|[Nn]avigator|URLPattern|(Async)?DisposableStack|Float16Array|(local|session)?Storage|QuotaExceededError)$/

/** The globals that a program has from `nodeVersion` 24 on. */
export const GLOBALS_OF_NODE_24 = ['URLPattern', 'DisposableStack', 'Float16Array']

function getAdvice(name: string): string {
  return name === 'navigator' || GLOBALS_OF_NODE_24.includes(name)
    ? 'try the option nodeVersion, or load a polyfill'
    : 'load a polyfill'
}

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
        getAdvice(String(name)),
      )
    },
    set: (_, name, value) => Reflect.set(global, name, value),
  })
}
