// The only use of a deprecated Node.js function. The engine is synchronous, so after each event it
// must run the promise callbacks that the event made ready. Node.js has no public call for that:
// `vm`'s `microtaskMode` covers only code of another context, which a test's imports are not.
// `process._tickCallback` (DEP0134) does it, except when called from within a microtask.

import type { Session } from 'node:inspector'
import v8 from 'node:v8'
import { isInBreakpointCondition } from '../../../platform/runner/debugger/muting.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { withoutWarnings } from '../without-warnings.ts'

const { _tickCallback: tickCallback } = process as { _tickCallback?: () => void }
// Read before the determinism guard, or a test's fake timers, can replace them.
const { nextTick } = process
const { queueMicrotask } = globalThis

/** Whether the current drain discards its callbacks, because they form an endless loop. */
export let isDiscarding = false
let isTerminationPending = false
let terminator: Session | undefined

/** Runs `process.nextTick` callbacks and microtasks until none is left. */
export function drainMicrotasks(): void {
  try {
    tickCallback?.()
  } finally {
    isDiscarding = false
  }
}

/**
 * Empties V8's microtask queue, after the callbacks that are already in it. An error cannot end a
 * loop, which may catch it, and `await null` calls nothing that could be replaced. But if execution
 * is terminated during a microtask, V8 drops the others, and its inspector then lets the caller of
 * the queue go on. That happens after a microtask of our own, so no code is interrupted halfway.
 */
export function discardMicrotasks(): void {
  if (isInBreakpointCondition) abandonProcess()
  isDiscarding = true
  if (isTerminationPending) return
  isTerminationPending = true
  const last = Promise.resolve().then(() => {})
  // This hook follows the one with which Node.js leaves the promise's async context.
  const stop = v8.promiseHooks.onAfter((promise) => {
    if (promise !== last) return
    stop()
    isTerminationPending = false
    terminator ??= connectInspector()
    terminator.post('Runtime.terminateExecution')
    // V8 notices the request only at a call or in a loop.
    for (;;);
  })
}

/** The alternative is a hang that even the debugger could not interrupt. */
function abandonProcess(): void {
  const message =
    'lightcone: a run is in an endless loop of promises, which cannot be ended while breakpoints are muted. To debug it, replay its saved file, or use the option seed without LIGHTCONE_STEP.'
  // The running node has replaced the public functions.
  const { _rawDebug: print, reallyExit } = Object(process)
  print(message)
  reallyExit(1)
}

function connectInspector(): Session {
  const session = new (process.getBuiltinModule('node:inspector').Session)()
  session.connect()
  return session
}

/** @throws UsageError unless `drainMicrotasks` works here and now. */
export function checkMicrotaskDrain(): void {
  let isDrained = false
  // Alternates between the two queues, so that a single pass over each is not enough.
  const finish = () => {
    isDrained = true
  }
  queueMicrotask(() => nextTick(queueMicrotask, finish))
  // This is the first call, whose warning would abort Node.js under `--throw-deprecation`.
  withoutWarnings(drainMicrotasks)
  if (!isDrained)
    throw new UsageError(
      `Expected process._tickCallback() to run pending promise callbacks, but it does not in this runtime (${process.version}). Inline tests need Node.js 26, and vitest's 'forks' or 'threads' pool.`,
    )
}
