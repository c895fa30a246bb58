// A driver rejects a call as soon as its signal fires. The fake's method cannot, because the delays
// of its request and its reply are outside it.

import { isObject } from '../../simulator/data/kind.ts'
import type { RunState } from '../run/run-state.ts'
import { readField } from './values.ts'

/** Finds the signal that is an argument, or its field `signal` or `abortSignal`. */
export function findSignal(args: readonly unknown[]): AbortSignal | undefined {
  for (const value of args) {
    if (!isObject(value)) continue
    for (const candidate of [value, readField(value, 'signal'), readField(value, 'abortSignal')])
      if (candidate instanceof AbortSignal) return candidate
  }
  return undefined
}

/** Each signal gets one listener, since Node warns of more than ten. */
const handlersBySignal = new WeakMap<AbortSignal, Set<() => void>>()

/** Calls `handler` if the signal fires during the run. */
export function watchSignal(signal: AbortSignal, run: RunState, handler: () => void): void {
  if (!handlersBySignal.has(signal)) {
    const handlers = new Set<() => void>()
    const listener = () => {
      for (const each of handlers) each()
    }
    handlersBySignal.set(signal, handlers)
    signal.addEventListener('abort', listener)
    run.cleanups.push(() => {
      signal.removeEventListener('abort', listener)
      handlersBySignal.delete(signal)
    })
  }
  handlersBySignal.get(signal)!.add(handler)
}
