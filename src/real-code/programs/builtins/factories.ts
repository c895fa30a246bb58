// Node's factories are ordinary functions, so `new fs.createWriteStream(path)` works, and some
// packages write that. An arrow function or a method in their place would throw.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Exports } from './module-specs.ts'

const FACTORY_NAMES = /^(create[A-Z].*|connect|get|request|watch|channel)$/

/** Replaces the emulated factories that refuse `new`, although the real ones accept it. */
export function allowNewOnFactories(exports: Exports, realModule: Exports): void {
  // Aliases, such as `net.connect` and `net.createConnection`, stay identical.
  const replacements = new Map<unknown, unknown>()
  for (const [name, factory] of Object.entries(exports)) {
    if (!FACTORY_NAMES.test(name) || typeof factory !== 'function') continue
    if (factory.prototype !== undefined || !Object(realModule[name]).prototype) continue
    const create = function (this: unknown, ...args: unknown[]): unknown {
      return Reflect.apply(factory, this, args)
    }
    Object.defineProperties(create, Object.getOwnPropertyDescriptors(factory))
    exports[name] = getOrCreate(replacements, factory, () => create)
  }
}
