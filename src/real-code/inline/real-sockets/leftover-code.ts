// A run may leave a callback on a real promise, such as the `ready` of a store from outside the test.
// That code resumes after its run, where no node owns it, and must still change nothing real.

import { UsageError } from '../../../simulator/kernel/errors.ts'
import { isCacheWriter } from '../module-loaders.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { clearCause, isCausedByRun } from './causes.ts'

/** A node, or code that a run has left behind. */
export type SimulatedCode = Pick<Incarnation, 'refuse'>

const refusedActions = new Set<string>()

/** The test may have ended, and the code may catch the error, so it is also a warning. */
function refuse(action: string): UsageError {
  const message = `Code that a simulated test left waiting for a real promise ${action}, which lightcone refused. Create the object with that promise inside the test body or a node, or await its work before simulated().`
  if (!refusedActions.has(action)) process.emitWarning(message, { code: 'LIGHTCONE_LEFTOVER_CODE' })
  refusedActions.add(action)
  return new UsageError(message)
}

/** Returns `null` unless the running code continues a run, outside all runs. */
export function findLeftoverCode(): SimulatedCode | null {
  // A loader's hook goes on writing the cache of a module that the run has loaded.
  if (isCausedByRun() && isCacheWriter()) clearCause()
  return isCausedByRun() ? { refuse } : null
}
