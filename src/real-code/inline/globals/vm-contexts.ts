// A `vm` context has its own `Math`, `Date` and `Temporal`. One in which a node runs code gets the
// virtual ones.

import vm from 'node:vm'
import { findTemporal } from '../../../platform/corpus/region/temporal.ts'
import { findCurrentNode } from '../node/incarnation.ts'
import { wrap } from '../node/wrappers.ts'

export function wrapVmContexts(): void {
  // All of Node's functions that run code in another context call this method.
  wrap(vm.Script.prototype, 'runInContext', {
    apply(original, script, args: [vm.Context]) {
      const [context] = args
      if (findCurrentNode() !== null)
        for (const [name, value] of Object.entries({
          Date,
          Math,
          Temporal: findTemporal(globalThis),
        }))
          if (!Object.hasOwn(context, name))
            Object.defineProperty(context, name, { value, writable: true, configurable: true })
      return Reflect.apply(original, script, args)
    },
  })
}
