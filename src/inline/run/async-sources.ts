// Finds the user's line behind the running code, even if a package has deferred it through ticks,
// timers and promises, as a connection pool does. It captures a stack trace for every async
// resource, so it is on only while a run is explained.

import { createHook, executionAsyncResource } from 'node:async_hooks'
import { type CapturedStack, captureStack, findUserFrame, formatFrame } from '../stack-frames.ts'
import { isInLongLoop } from './ownership.ts'

interface Creation {
  readonly stack: CapturedStack
  readonly parent: Creation | undefined
}

/** A longer chain more likely leads to unrelated code. */
const chainLengthMax = 40

const creations = new WeakMap<object, Creation>()

const captureCreation = (): Creation => ({
  stack: captureStack(),
  parent: creations.get(executionAsyncResource()),
})

/** Returns a function that ends the tracking. */
export function trackAsyncSources(): () => void {
  const hook = createHook({
    init(_id, _type, _triggerId, resource) {
      if (!isInLongLoop()) creations.set(resource, captureCreation())
    },
  }).enable()
  return () => hook.disable()
}

/**
 * Returns a location such as `orders.ts:12`; an empty string if none is known.
 * @param ignored A location that counts only if it is on the current stack.
 */
export function findAsyncSource(ignored?: string): string {
  let creation: Creation | undefined = captureCreation()
  for (let length = 0; creation !== undefined && length < chainLengthMax; length++) {
    const frame = findUserFrame(creation.stack)
    if (frame?.includes('node_modules') === false) {
      const source = formatFrame(frame) ?? ''
      return length > 0 && source === ignored ? '' : source
    }
    creation = creation.parent
  }
  return ''
}
