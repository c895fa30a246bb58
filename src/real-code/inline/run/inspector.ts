// The session with V8's debugger. While that is on, an `await` costs ten times as much.
// But enabling it reads every loaded script, and a breakpoint on a native function walks the heap.
// So it stays on from one inline test to the next, until other code has begun to pay for it.

import type { Session } from 'node:inspector'
import v8 from 'node:v8'
import { assert } from '../../../simulator/kernel/errors.ts'
import { cleanups, isTrackingOwners } from './ownership.ts'
import { testRunner } from './test-runner.ts'

// V8's debugger has two bugs with the code of Sparkplug, its baseline compiler (seen in Node.js 26):
// - A breakpoint on a native function discards all such code. If a module has been evaluated twice,
//   that can leave its unused functions without a feedback cell, and their first call is a SIGSEGV.
// - A function that has no live closure keeps such code, and misses its breakpoints.
// Tests may run code long before the first breakpoint, so the compiler is turned off on import.
v8.setFlagsFromString('--no-sparkplug')

/** More than a test runner creates between two tests. They cost a few milliseconds. */
const idlePromisesMax = 2_000

/** Unaffected by fake timers that a test installs later. */
const { queueMicrotask } = globalThis

let session: Session | undefined
const breakpointIds = new Set<string>()
let isWatchingForIdle = false

/** Called when the debugger is idle, to remove the breakpoints that were kept for the next test. */
export const idleListeners = new Set<() => void>()

/** Sends a command to V8's inspector. A session on the same thread answers synchronously. */
export function post<Reply>(method: string, parameters: object): Reply {
  if (!session) {
    session = new (process.getBuiltinModule('node:inspector').Session)()
    session.connect()
  }
  let outcome: unknown[] = []
  session.post(method, parameters, (...args) => (outcome = args))
  const [error, reply] = outcome
  assert(error === null, `the inspector accepts ${method}: ${error}`)
  return reply as Reply
}

/** Sets a breakpoint, and returns a function that removes it. */
export function setBreakpoint(command: string, parameters: object): () => void {
  enableDebugger()
  const { breakpointId } = post<{ breakpointId: string }>(`Debugger.${command}`, parameters)
  breakpointIds.add(breakpointId)
  return () => {
    if (!breakpointIds.delete(breakpointId)) return
    post('Debugger.removeBreakpoint', { breakpointId })
    watchForIdle()
  }
}

/** Under coverage it stays on, so that the end of another session discards no counters. */
export function enableDebugger(): void {
  post('Debugger.enable', { maxScriptsCacheSize: 0 })
  // A pause at a `debugger` statement would cost time and memory. Conditions are still evaluated,
  // and the user's debugger has a session of its own.
  post('Debugger.setSkipAllPauses', { skip: true })
  watchForIdle()
}

function watchForIdle(): void {
  // Disabling the debugger discards the counters of V8's block coverage.
  if (isWatchingForIdle || isCoverageOn()) return
  isWatchingForIdle = true
  countIdlePromises()
}

export function isCoverageOn(): boolean {
  return Boolean(process.env.NODE_V8_COVERAGE || testRunner.hasV8Coverage)
}

/** A timer would not fire during a long chain of promises. */
function countIdlePromises(): void {
  let count = 0
  const stop = v8.promiseHooks.onInit(() => {
    if (isTrackingOwners()) {
      stop()
      cleanups.push(countIdlePromises)
    } else if (++count === idlePromisesMax) {
      stop()
      queueMicrotask(releaseDebugger)
    }
  })
}

function releaseDebugger(): void {
  for (const listener of idleListeners) listener()
  isWatchingForIdle = false
  if (breakpointIds.size === 0) post('Debugger.disable', {})
}
