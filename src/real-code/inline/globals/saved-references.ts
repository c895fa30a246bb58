// Detects clocks and random sources that a module saved before they were wrapped, as in
// `const now = Date.now`. Such a call creates no async resource, and may give equal results in two
// runs by chance, so only the debugger can reveal it reliably: a conditional breakpoint on each
// original function reports the call, and never pauses.

import nodeCrypto from 'node:crypto'
import type { Runtime } from 'node:inspector'
import { getHeapStatistics } from 'node:v8'
import { getUnpatched } from '../../../platform/corpus/region/patches.ts'
import { findTemporal } from '../../../platform/corpus/region/temporal.ts'
import { type Incarnation, importOrderAdvice } from '../node/incarnation.ts'
import { findUndiciAdvice, isDrawingMasks } from '../run/early-undici.ts'
import { idleListeners, post, setBreakpoint } from '../run/inspector.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { testRunner } from '../run/test-runner.ts'
import { captureStack, listUserAndPackageFrames } from '../stack-frames.ts'

const temporal = findTemporal(globalThis)

/** Read when this module is loaded, which is before the wrappers are installed. */
const originals: Readonly<Record<string, unknown>> = {
  Date: getUnpatched(Date),
  'Date.now': Date.now,
  ...(temporal && { 'Temporal.Now.instant': Reflect.get(temporal.Now, 'instant') }),
  'Math.random': Math.random,
  'performance.now': performance.now,
  'process.hrtime': process.hrtime,
  'process.hrtime.bigint': process.hrtime.bigint,
  'crypto.getRandomValues': crypto.getRandomValues,
  'crypto.randomUUID': nodeCrypto.randomUUID,
  'crypto.randomBytes': nodeCrypto.randomBytes,
  'crypto.randomFillSync': nodeCrypto.randomFillSync,
  'crypto.randomInt': nodeCrypto.randomInt,
}

/** The global through which the debugger's expressions reach this module. */
const bridgeName = '__lightconeSavedReferences'

/**
 * To set a breakpoint on a native function, V8 walks the whole heap, which can take a second. So the
 * breakpoints stay for the next test, until calls have cost as much. One call costs about as much as
 * walking this many bytes.
 */
const heapBytesPerCall = 25_000

let idleCallsMax = 0

/** The calls since the last run that needed the breakpoints; `null` during such a run. */
let idleCallCount: number | null = null

const removers: (() => void)[] = []

function removeBreakpoints(): void {
  for (const remove of removers.splice(0)) remove()
}

/**
 * Fails the test if a simulated node (the owner of the running code) made the call. Returns false,
 * so that the breakpoint does not pause.
 */
function reportCall(name: string, argumentCount: number): false {
  if (idleCallCount !== null) {
    if (++idleCallCount > idleCallsMax) removeBreakpoints()
    return false
  }
  if (name === 'crypto.randomFillSync' && isDrawingMasks()) return false
  // `new Date(time)` reads no clock.
  if ((name !== 'Date' || argumentCount === 0) && !isHarmlessRead())
    (getCurrentOwner() as Incarnation | null)?.refuse(
      `called the real ${name}`,
      findUndiciAdvice() ?? `The code saved that function when it was loaded. ${importOrderAdvice}`,
    )
  return false
}

function isHarmlessRead(): boolean {
  if (getCurrentOwner() === null) return false
  const [caller = ''] = listUserAndPackageFrames(captureStack()).filter((it) => /[\\/]/.test(it))
  // A mocked `Date`, as that of `vi.setSystemTime`, discards what it reads.
  return caller.includes('MockDate') || testRunner.clockFrames?.test(caller) === true
}

/** Sets a breakpoint on one of the `originals`, and returns a function that removes it. */
function watchOriginal(name: string): () => void {
  const { result } = post<Runtime.EvaluateReturnType>('Runtime.evaluate', {
    expression: `${bridgeName}.originals['${name}']`,
  })
  const argumentCount = name === 'Date' ? 'arguments.length' : 0
  return setBreakpoint('setBreakpointOnFunctionCall', {
    objectId: result.objectId,
    condition: `${bridgeName}.reportCall('${name}', ${argumentCount})`,
  })
}

/**
 * Runs `work`, failing the test if a node calls an original function. Evaluating a condition takes
 * about 60 µs, so this is used for single runs only.
 */
export function detectSavedReferences<Result>(work: () => Result): Result {
  if (testRunner.loadsLightconeFirst) return work()
  if (removers.length === 0) {
    Object.defineProperty(globalThis, bridgeName, {
      value: { originals, reportCall },
      configurable: true,
    })
    idleCallsMax = getHeapStatistics().used_heap_size / heapBytesPerCall
    idleListeners.add(removeBreakpoints)
    removers.push(...Object.keys(originals).map(watchOriginal))
  }
  idleCallCount = null
  try {
    return work()
  } finally {
    idleCallCount = 0
  }
}
