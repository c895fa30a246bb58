// Finds the work that a test body has started and not awaited, as `forEach(async …)` does. Every
// `await` and `then` creates a promise whose parent is the awaited one. Such a promise that is
// unsettled, and is not itself a parent, is the end of a chain that still has code to run.

import { AsyncLocalStorage } from 'node:async_hooks'
import { promiseHooks } from 'node:v8'
import { wrapFunctions } from './globals/wrappers.ts'
import type { Incarnation } from './incarnation.ts'
import { getCurrentOwner, getOwner } from './ownership.ts'
import { captureStack } from './stack-frames.ts'

/** Identifies the body or the `handle.run` task that the running code descends from. */
export const currentWork = new AsyncLocalStorage<object>()

let isInRace = false

/** Maintains `continuations`, `pendingWork` and `awaits`, until the returned function is called. */
export function trackContinuations(settings: { tracksAwaits: boolean }): () => void {
  const forget = (promise: object, isResumed = true) => {
    const owner = getOwner(promise) as Incarnation | undefined
    owner?.continuations?.delete(promise)
    owner?.pendingWork.delete(promise)
    if (isResumed) owner?.run.awaits.delete(promise)
  }
  return promiseHooks.createHook({
    init(promise, parent: object | undefined) {
      if (parent === undefined) return
      forget(parent, false)
      const owner = getCurrentOwner() as Incarnation | null
      if (owner === null) return
      if (!isInRace) owner.continuations?.add(promise)
      const work = currentWork.getStore()
      if (work) owner.pendingWork.set(promise, work)
      if (settings.tracksAwaits)
        owner.run.awaits.set(promise, {
          owner,
          origin: captureStack(),
          since: owner.instance.environment.now,
          isExternal: (getOwner(parent) as Incarnation | undefined)?.run !== owner.run,
        })
    },
    before: forget,
    settled: forget,
  }) as () => void
}

/** The loser of a race is abandoned on purpose. */
export function wrapRaces(): void {
  const race = (_node: unknown, _args: unknown, callOriginal: () => unknown) => {
    isInRace = true
    try {
      return callOriginal()
    } finally {
      isInRace = false
    }
  }
  wrapFunctions(Promise, 'Promise.', { race, any: race })
}
