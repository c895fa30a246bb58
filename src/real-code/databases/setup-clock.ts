// Shows a `setup` function the time at which every run starts, which its server shows too. Other code
// that runs meanwhile keeps the real time, and timers stay real.

import { AsyncLocalStorage } from 'node:async_hooks'
import { epoch } from '../../simulator/kernel/epoch.ts'

const scope = new AsyncLocalStorage<true>()
let activeCount = 0
let restoreDate = () => {}

export async function withSetupClock(setup: () => unknown): Promise<void> {
  if (activeCount++ === 0) restoreDate = replaceDate()
  try {
    await scope.run(true, setup)
  } finally {
    if (--activeCount === 0) {
      scope.disable()
      restoreDate()
    }
  }
}

/** Returns a function that undoes it. Wrappers that others have added since then stay. */
function replaceDate(): () => void {
  const original = Date
  const originalNow = Date.now
  const now = () => (scope.getStore() ? epoch : originalNow())
  const replacement = new Proxy(original, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 && scope.getStore() ? [epoch] : args, newTarget),
  })
  original.now = now
  globalThis.Date = original.prototype.constructor = replacement
  return () => {
    if (original.now === now) original.now = originalNow
    if (Date === replacement) globalThis.Date = original.prototype.constructor = original
  }
}
