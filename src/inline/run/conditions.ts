// Evaluates the functions that a test gives to `sim.until` and `sim.always`.

import { types } from 'node:util'
import { captureFrames } from '../../corpus/caller.ts'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UnavailableStateError, UsageError } from '../../simulator/kernel/errors.ts'
import { runAsObserver } from '../../simulator/kernel/observation.ts'
import { isThenable } from '../../simulator/node/step.ts'
import { createRejection } from '../sim-node.ts'
import type { CapturedStack } from '../stack-frames.ts'
import { observePromises } from './continuations.ts'
import type { RunState } from './run-state.ts'

const itemTests = ['every', 'some', 'filter', 'find']
const itemTestDepthMax = 6

let isEvaluating = false

/** Whether the running code is a function that was given to `sim.until` or `sim.always`. */
export const isInCondition = (): boolean => isEvaluating

/** Refuses results that would pass without checking anything, such as promises, which are truthy. */
export function guardCondition(
  state: RunState,
  condition: () => unknown,
  method: 'sim.until' | 'sim.always',
  status = { isEvaluated: false },
): () => unknown {
  state.hasConditions = true
  const refuse = (mistake: string) =>
    state.refuse(new UsageError(`The function given to ${method} ${mistake}.`))
  if (types.isGeneratorFunction(condition)) throw refuse('is a generator. Remove the *')
  let hasCreatedPromise = false
  const onPromise = () => {
    hasCreatedPromise = true
    if (isInItemTest(onPromise))
      refuse('tests items with an async function. It must be synchronous')
  }
  return () => {
    const result = observePromises(() => evaluateIfAvailable(condition, status), onPromise)
    if (isThenable(result)) throw refuse('returned a promise. It must be synchronous')
    if (hasCreatedPromise)
      emitDiagnostic({
        code: 'suspicious-code',
        subject: `${method}/async`,
        message: `the function given to ${method} calls an async function, whose promise is always truthy. Read the state synchronously.`,
      })
    // `sim.until` may wait for a function, such as a node's value.
    if (method === 'sim.always' && typeof result === 'function')
      throw refuse('returned a function. Call it')
    return result
  }
}

/** `undefined` passes an invariant and leaves a wait pending, until the next evaluation. */
function evaluateIfAvailable(condition: () => unknown, status: { isEvaluated: boolean }): unknown {
  try {
    status.isEvaluated = isEvaluating = true
    return runAsObserver(condition)
  } catch (error) {
    status.isEvaluated = false
    if (error instanceof UnavailableStateError) return undefined
    throw error
  } finally {
    isEvaluating = false
  }
}

/** Whether a new promise is that of an async function which an array's method takes for a test. */
function isInItemTest(listener: () => void): boolean {
  const [_hook, _creator, caller] = captureFrames(itemTestDepthMax, listener).filter(
    (frame) => !frame.getFileName()?.startsWith('node:'),
  )
  return caller?.getTypeName() === 'Array' && itemTests.includes(caller.getFunctionName() ?? '')
}

/** Returns a function that throws if a result of `sim.always` is an error, a message or `false`. */
export function createResultCheck(origin: CapturedStack | null): (result: unknown) => void {
  let listsVerdicts = false
  return (result) => {
    if (result instanceof Error) throw result
    // A list comes from `map` in place of `every`. Its strings may be mere data, unless it has once
    // held nothing but `true`.
    const results: unknown[] = Array.isArray(result) ? result : []
    listsVerdicts ||= results.length > 0 && results.every((item) => item === true)
    const isFalse = result === false || results.includes(false)
    const listed = listsVerdicts && results.find((item) => typeof item === 'string')
    const message = isFalse ? 'the check of sim.always returned false' : listed || result
    if (typeof message === 'string' && message !== '')
      throw createRejection('InvariantError', message, origin)
  }
}
