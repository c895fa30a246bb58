// Detects clocks and random sources that a module saved before they were wrapped, as in
// `const now = Date.now`. Such a call creates no async resource, and may give equal results in two
// runs by chance, so only the debugger can reveal it reliably: a conditional breakpoint on each
// original function reports the call, and never pauses.

import nodeCrypto from 'node:crypto'
import inspector from 'node:inspector'
import { assert } from '../../simulator/kernel/errors.ts'
import { type Incarnation, importOrderAdvice } from '../incarnation.ts'
import { getCurrentOwner } from '../ownership.ts'
import { captureStack, listUserAndPackageFrames } from '../stack-frames.ts'
import { mayHaveLoadedUserModules } from '../vitest-state.ts'

/** If the wrappers are installed first, no module can have saved an original. */
const isLoadedLate = mayHaveLoadedUserModules()

/** Read when this module is loaded, which is before the wrappers are installed. */
const originals: Readonly<Record<string, unknown>> = {
  Date,
  'Date.now': Date.now,
  'Math.random': Math.random,
  'performance.now': performance.now,
  'process.hrtime': process.hrtime,
  'process.hrtime.bigint': process.hrtime.bigint,
  'crypto.getRandomValues': crypto.getRandomValues,
  'crypto.randomUUID': nodeCrypto.randomUUID,
  'crypto.randomBytes': nodeCrypto.randomBytes,
  'crypto.randomFillSync': nodeCrypto.randomFillSync,
}

/** The global through which the debugger's expressions reach this module. */
const bridgeName = '__lightconeSavedReferences'

/**
 * Fails the test if a simulated node (the owner of the running code) made the call. Returns false,
 * so that the breakpoint does not pause.
 */
function reportCall(name: string, argumentCount: number): false {
  // `new Date(time)` reads no clock.
  if ((name !== 'Date' || argumentCount === 0) && !isCalledByHookTimeout())
    (getCurrentOwner() as Incarnation | null)?.refuse(
      `called the real ${name}`,
      `The code saved that function when it was loaded. ${importOrderAdvice}`,
    )
  return false
}

/** vitest measures how long an `onTestFinished` hook takes. */
function isCalledByHookTimeout(): boolean {
  if (getCurrentOwner() === null) return false
  const [caller = ''] = listUserAndPackageFrames(captureStack()).filter((it) => /[\\/]/.test(it))
  return /@vitest[\\/]runner/.test(caller)
}

/** Never disconnected, because disabling V8's debugger discards the counters of block coverage. */
let session: inspector.Session | null = null

/** Sends a command to V8's inspector. A session on the same thread answers synchronously. */
function post<Reply>(method: string, parameters: object): Reply {
  if (session === null) {
    session = new inspector.Session()
    session.connect()
    post('Debugger.enable', { maxScriptsCacheSize: 0 })
  }
  let outcome: { readonly error: Error | null; readonly reply: unknown } | undefined
  session.post(method, parameters, (error, reply) => {
    outcome = { error, reply }
  })
  assert(outcome?.error === null, `the inspector accepts ${method}: ${outcome?.error}`)
  return outcome.reply as Reply
}

/** Sets a breakpoint on one of the `originals`, and returns its id. */
function watchOriginal(name: string): string {
  const { result } = post<inspector.Runtime.EvaluateReturnType>('Runtime.evaluate', {
    expression: `${bridgeName}.originals['${name}']`,
  })
  const argumentCount = name === 'Date' ? 'arguments.length' : 0
  return post<{ readonly breakpointId: string }>('Debugger.setBreakpointOnFunctionCall', {
    objectId: result.objectId,
    condition: `${bridgeName}.reportCall('${name}', ${argumentCount})`,
  }).breakpointId
}

/**
 * Runs `work`, failing the test if a node calls an original function. Setting the breakpoints
 * takes tens of milliseconds and deoptimizes running code, so this is used for single runs only.
 */
export function detectSavedReferences<Result>(work: () => Result): Result {
  if (!isLoadedLate) return work()
  Reflect.set(globalThis, bridgeName, { originals, reportCall })
  const breakpointIds = Object.keys(originals).map(watchOriginal)
  try {
    return work()
  } finally {
    for (const breakpointId of breakpointIds) post('Debugger.removeBreakpoint', { breakpointId })
    Reflect.deleteProperty(globalThis, bridgeName)
  }
}
