// What is in force while a slice of runs executes, and only then.

import { installGlobals } from '../globals/install.ts'
import { keepWrappers } from '../globals/wrappers.ts'
import { stopBackgroundTimers } from '../real-sockets/background-timers.ts'
import { guardExitListeners } from '../real-sockets/exit-listeners.ts'
import { refuseRealClients, waitForRealConnections } from '../real-sockets/real-client-check.ts'
import { waitForEarlierThreads } from '../real-sockets/thread-guard.ts'
import { checkMicrotaskDrain } from '../run/microtasks.ts'
import { trackOwners } from '../run/ownership.ts'
import { isolateGrpcState } from '../sockets/grpc-state.ts'
import { waitForFetchParser } from '../sockets/http.ts'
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
