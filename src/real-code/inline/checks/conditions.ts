// Evaluates the functions that a test gives to `sim.until` and `sim.always`.

import { inspect, types } from 'node:util'
import { captureFrames } from '../../../platform/corpus/caller.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { className, isObject, isTemporal } from '../../../simulator/data/kind.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { UnavailableStateError, UsageError } from '../../../simulator/kernel/errors.ts'
import { runAsObserver } from '../../../simulator/kernel/observation.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import type { RunState } from '../run/run-state.ts'
import { type CapturedStack, createRejection } from '../stack-frames.ts'
import { copyValue } from '../values.ts'
import { observePromises } from './continuations.ts'
import { getRunChecks } from './run-checks.ts'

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
): () => unknown {
  getRunChecks(state).hasConditions = true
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
    const result = observePromises(() => evaluateIfAvailable(condition), onPromise)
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
function evaluateIfAvailable(condition: () => unknown): unknown {
  try {
    isEvaluating = true
    return runAsObserver(condition)
  } catch (error) {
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

/** Throws if a result of `sim.always` is an error, a message, `false` or a list with a problem. */
export function checkResult(result: unknown, origin: CapturedStack | null): void {
  // A list is one of problems, or comes from `map` in place of `every`.
  const isList = Array.isArray(result)
  const problem = isList ? result.flat(Infinity).find(isProblem) : result
  if (problem instanceof Error) throw problem
  const reject = (message: string) => createRejection('InvariantError', message, origin)
  if (problem === false) throw reject('the check of sim.always returned false')
  if (typeof problem === 'string' && problem !== '') throw reject(problem)
  if (isList && problem !== undefined)
    throw reject(`the check of sim.always returned a list with the problem ${formatItem(problem)}`)
  // It may be a problem that `find` has found, the sign that all is well, or the result of `push`.
  if (isProblem(problem))
    emitDiagnostic({
      code: 'ignored-input',
      case: 'ignored-code',
      subject: 'sim.always/result',
      message: `the function given to sim.always returned ${isObject(problem) ? `an instance of ${className(problem)}` : `a ${typeof problem}`}, which neither passes nor fails. Return a boolean or an array of problems, or put its body in braces to return nothing.`,
    })
}

/** A matcher returns chai's assertion, which has `__flags`, or a promise, which rejects if it fails. */
function isProblem(item: unknown): boolean {
  if (!item || item === true) return item === false
  return !('__flags' in Object(item)) && !isThenable(item)
}

function formatItem(item: unknown): string {
  // `inspect` prints every Temporal value as `{}`.
  const reveal = (part: object) =>
    isTemporal(part) ? { [inspect.custom]: () => formatValue(part) } : undefined
  return inspect(copyValue(item, reveal), { depth: 1, breakLength: Infinity })
}
