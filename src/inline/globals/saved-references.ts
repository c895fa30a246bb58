// Detects clocks and random sources that a module saved before they were wrapped, as in
// `const now = Date.now`. Such a call creates no async resource, and may give equal results in two
// runs by chance, so only the debugger can reveal it reliably: a conditional breakpoint on each
// original function reports the call, and never pauses.

import nodeCrypto from 'node:crypto'
import inspector from 'node:inspector'
import { type Incarnation, importOrderAdvice } from '../incarnation.ts'
import { getCurrentOwner } from '../ownership.ts'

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

function reportCall(name: string, argumentCount: number): false {
  // `new Date(time)` reads no clock.
  if (name !== 'Date' || argumentCount === 0)
    (getCurrentOwner() as Incarnation | null)?.refuse(
      `called the real ${name}`,
      `The code saved that function when it was loaded. ${importOrderAdvice}`,
    )
  return false
}

/**
 * Runs `work`, refusing any node that calls an original function. It deoptimizes running code, so
 * it is used for single runs only.
 */
export function detectSavedReferences<Result>(work: () => Result): Result {
  const session = new inspector.Session()
  Reflect.set(globalThis, bridgeName, { originals, reportCall })
  // A session on the same thread answers synchronously.
  session.connect()
  try {
    session.post('Debugger.enable')
    for (const name of Object.keys(originals)) {
      const expression = `${bridgeName}.originals['${name}']`
      const argumentCount = name === 'Date' ? 'arguments.length' : 0
      const condition = `${bridgeName}.reportCall('${name}', ${argumentCount})`
      session.post('Runtime.evaluate', { expression }, (error, evaluated) => {
        if (error !== null) return
        const { objectId } = evaluated.result
        session.post('Debugger.setBreakpointOnFunctionCall', { objectId, condition }, () => {})
      })
    }
    return work()
  } finally {
    session.disconnect()
    Reflect.deleteProperty(globalThis, bridgeName)
  }
}
