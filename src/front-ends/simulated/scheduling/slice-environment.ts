// What is in force while a slice of runs executes, and only then.

import { keepWrappers } from '../../../real-code/inline/node/wrappers.ts'
import { stopBackgroundTimers } from '../../../real-code/inline/real-sockets/background-timers.ts'
import { guardExitListeners } from '../../../real-code/inline/real-sockets/exit-listeners.ts'
import {
  refuseRealClients,
  waitForRealConnections,
} from '../../../real-code/inline/real-sockets/real-client-check.ts'
import { waitForEarlierThreads } from '../../../real-code/inline/real-sockets/thread-guard.ts'
import { checkMicrotaskDrain } from '../../../real-code/inline/run/microtasks.ts'
import { trackOwners } from '../../../real-code/inline/run/ownership.ts'
import { isolateGrpcState } from '../../../real-code/inline/sockets/grpc-state.ts'
import { waitForFetchParser } from '../../../real-code/inline/sockets/http.ts'
import { installGlobals } from '../globals/install.ts'
import { applyContextCalls } from '../vitest/test-context.ts'
import { forgetAsyncAssertions } from '../vitest/vitest-state.ts'

/** Waits for real work that a run could otherwise find half done. */
export async function waitUntilQuiet(hasConcurrentTest: () => boolean): Promise<void> {
  await waitForRealConnections(hasConcurrentTest)
  await waitForEarlierThreads()
  await waitForFetchParser()
}

/** Must be called from a macrotask, because microtasks cannot be drained from within one. */
export function enterSimulation<Result>(work: () => Result, isFirstSlice: boolean): Result {
  checkMicrotaskDrain()
  installGlobals()
  if (isFirstSlice) isolateGrpcState()
  // Async work is attributed to the node that started it (its owner), and vitest is kept from
  // waiting for assertions that a crash abandons.
  const runSlice = () => forgetAsyncAssertions(() => keepWrappers(() => trackOwners(work)))
  guardExitListeners()
  stopBackgroundTimers()
  return applyContextCalls(() => refuseRealClients(runSlice, isFirstSlice))
}
