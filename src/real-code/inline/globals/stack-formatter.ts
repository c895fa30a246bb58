import { wrap } from '../node/wrappers.ts'
import { runOutsideNodes } from '../run/ownership.ts'

/**
 * Keeps the formatter of stack traces out of the simulation. That of `source-map-support`, which
 * Jest and ts-node install, reads source maps and sorts them with `Math.random`.
 */
export function wrapStackFormatter(realm = globalThis): void {
  wrap(realm.Error, 'prepareStackTrace', {
    apply: (original, self, args) => runOutsideNodes(() => Reflect.apply(original, self, args)),
  })
}
