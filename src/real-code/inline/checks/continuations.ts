// Finds the work that a test body has started and not awaited, as `forEach(async …)` does. Every
// `await` and `then` creates a promise whose parent is the awaited one. Such a promise that is
// unsettled, and is not itself a parent, is the end of a chain that still has code to run.

import v8 from 'node:v8'
import { trackRace } from '../../shared/describe/unused-timeouts.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { wrapFunctions } from '../node/wrappers.ts'
import { getCurrentOwner, getOwner } from '../run/ownership.ts'
import { excuseAlternatives } from './alternatives.ts'

let isInRace = false
let promiseListener: (() => void) | undefined

/** Calls `listener` for each promise that `work` creates. */
export function observePromises<Result>(work: () => Result, listener: () => void): Result {
  promiseListener = listener
  try {
    return work()
  } finally {
    promiseListener = undefined
  }
}

/** Maintains the `continuations` of incarnations, until the returned function is called. */
export function trackContinuations(): () => void {
  const forget = (promise: object) => {
    const owner = getOwner(promise) as Incarnation | undefined
    owner?.continuations?.delete(promise)
    owner?.unawaited?.delete(promise)
  }
  return v8.promiseHooks.createHook({
    init(promise, parent: object | undefined) {
      promiseListener?.()
      if (parent === undefined) return
      forget(parent)
      if (!isInRace) (getCurrentOwner() as Incarnation | null)?.continuations?.add(promise)
    },
    before: forget,
    settled: forget,
  }) as () => void
}

/** The loser of a race is abandoned on purpose. */
export function wrapRaces(realm = globalThis): void {
  const race = (_node: unknown, _args: unknown, callOriginal: () => unknown) => {
    isInRace = true
    try {
      return trackRace(callOriginal as () => object)
    } finally {
      isInRace = false
    }
  }
  const any = (node: Incarnation, args: unknown[], callOriginal: () => unknown) => {
    const result = race(node, args, callOriginal)
    isInRace = true
    try {
      excuseAlternatives(node, args[0])
    } finally {
      isInRace = false
    }
    return result
  }
  wrapFunctions(realm.Promise, 'Promise.', { race, any })
}
