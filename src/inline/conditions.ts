// Evaluates the functions that a test gives to `sim.until` and `sim.always`.

import { UsageError } from '../simulator/kernel/errors.ts'
import { isThenable } from '../simulator/node/step.ts'
import type { RunState } from './run-state.ts'
import { createRejection } from './sim-node.ts'
import type { CapturedStack } from './stack-frames.ts'

/** Refuses results that would pass without checking anything, such as promises, which are truthy. */
export function guardCondition(
  state: RunState,
  condition: () => unknown,
  method: 'sim.until' | 'sim.always',
): () => unknown {
  const refuse = (mistake: string) =>
    state.refuse(new UsageError(`The function given to ${method} ${mistake}.`))
  if (/\.(every|some|filter|find)\(\s*async\b/.test(String(condition)))
    throw refuse('tests items with an async function. It must be synchronous')
  return () => {
    const result = condition()
    if (isThenable(result)) throw refuse('returned a promise. It must be synchronous')
    // `sim.until` may wait for a function, such as a node's value.
    if (method === 'sim.always' && typeof result === 'function')
      throw refuse('returned a function. Call it')
    return result
  }
}

/** Throws if the result of a `sim.always` check is an error, a message or `false`. */
export function throwIfViolated(result: unknown, origin: CapturedStack | null): void {
  if (result instanceof Error) throw result
  // A list comes from `map` in place of `every`.
  const isFalse = result === false || (Array.isArray(result) && result.includes(false))
  const message = isFalse ? 'the check of sim.always returned false' : result
  if (typeof message === 'string' && message !== '')
    throw createRejection('InvariantError', message, origin)
}
