// What a body may do with the context of its test: skip it, and annotate it.

import { isSkipSignal } from '../../../real-code/inline/node/skip-signal.ts'
import { wrap, wrapFunctions } from '../../../real-code/inline/node/wrappers.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { findVitestExports, getWorker, type Task } from './vitest-state.ts'

/** Each run may have a message of its own, such as its seed. */
const annotationsMax = 100

const annotatedMessages = new WeakMap<object, Set<unknown>>()
const pendingAnnotations: (() => unknown)[] = []

/** A test may take `annotate` from its context before it calls `simulated`. */
export function wrapTestContexts(): void {
  wrap(findVitestExports()?.TestRunner.prototype ?? {}, 'extendTaskContext', {
    apply(extend, runner, [context]) {
      deferAnnotations(context)
      return Reflect.apply(extend, runner, [context])
    },
  })
  deferAnnotations(getWorker()?.current?.context ?? {})
}

/** `annotate` waits for vitest's main process, which cannot reply during a run. */
function deferAnnotations(context: object): void {
  wrapFunctions(context, 'context.', {
    annotate(_, [message, type]: [string, unknown?], callOriginal) {
      const messages = getOrCreate(annotatedMessages, context, () => new Set())
      if (!messages.has(message) && messages.size < annotationsMax) {
        messages.add(message)
        pendingAnnotations.push(callOriginal)
      }
      return Promise.resolve({ message, type: typeof type === 'string' ? type : 'notice' })
    },
  })
}

/** Runs a slice, and then passes on what its runs have done with the context. */
export function applyContextCalls<Result>(runSlice: () => Result): Result {
  const test: Task | undefined = getWorker()?.current
  const wasSkipped = test?.result?.pending
  try {
    return runSlice()
  } catch (error) {
    // A plan that the shrinker has tried may have called `skip`, which must not hide the failure.
    if (test?.result?.pending && !wasSkipped && !isSkipSignal(error)) test.result.pending = false
    throw error
  } finally {
    // vitest itself waits for them, and reports their errors.
    for (const annotate of pendingAnnotations.splice(0)) (async () => annotate())().catch(() => {})
  }
}
