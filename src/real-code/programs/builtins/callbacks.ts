// Converts between synchronous, callback and promise styles on the emulated event loop.

import { promisify as nodePromisify } from 'node:util'
import { THREAD_POOL_LATENCY } from '../../shared/machine.ts'
import { createInvalidArgTypeError } from '../../shared/system-error.ts'
import { currentProcess } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'

export type AnyFunction = (...args: never[]) => unknown
export type Callback = (error: unknown, ...results: unknown[]) => void

export function requireFunction(
  callback: unknown,
): asserts callback is (...args: unknown[]) => unknown {
  if (typeof callback !== 'function')
    throw createInvalidArgTypeError('callback', 'function', callback)
}

export function promisify(original: AnyFunction): (...args: unknown[]) => Promise<unknown> {
  requireFunction(original)
  return (
    Reflect.get(original, nodePromisify.custom) ??
    function promisified(this: unknown, ...args: unknown[]) {
      return new TypedEmulatedPromise((resolve, reject) => {
        original.call(this, ...args, (error: unknown, value: unknown) =>
          error ? reject(error) : resolve(value),
        )
      })
    }
  )
}
promisify.custom = nodePromisify.custom

export function callbackify(
  original: (...args: unknown[]) => Promise<unknown>,
): (...args: unknown[]) => void {
  return function callbackified(this: unknown, ...args: unknown[]): void {
    const callback = (args.pop() as Callback).bind(this)
    original.apply(this, args).then(
      (value) => nextTick(callback, null, value),
      (reason) => nextTick(callback, reason || new Error('Promise was rejected with falsy value')),
    )
  }
}

/** Runs `work` and returns its result as error-first callback arguments. */
export function toCallbackArgs(work: () => unknown): [error: unknown, result?: unknown] {
  try {
    const result = work()
    return result === undefined ? [null] : [null, result]
  } catch (error) {
    return [error]
  }
}

/**
 * Wraps a synchronous function so that it also accepts a callback, as if it ran on libuv's thread
 * pool.
 * @param name The name of its calls, which plans store.
 */
export function withOptionalCallback(
  name: string,
  work: AnyFunction,
): (...args: unknown[]) => unknown {
  return (...args: unknown[]): unknown => {
    if (typeof args.at(-1) !== 'function') return work(...(args as never[]))
    const callback = args.pop() as Callback
    const outcome = toCallbackArgs(() => work(...(args as never[])))
    return currentProcess().scheduleWork({ name }, THREAD_POOL_LATENCY, () => callback(...outcome))
  }
}
