// Lets the event loop turn between the runs of inline tests, so that real timers, servers and
// concurrent tests go on. The runs are grouped into slices. Each slice is one macrotask, which sets
// up the simulated environment and takes it down again, so nothing real happens during a run.
//
// Calls of `simulated` share modules and databases, so they run one after another, in order.
//
// Jest and node:test pass a test that exceeds its timeout, as long as their timer cannot fire. From
// shortly before such a deadline, all waiting calls therefore finish without another turn.

import { AsyncResource } from 'node:async_hooks'
import { setImmediate } from 'node:timers'
import { suspendCauses } from '../../../real-code/inline/real-sockets/causes.ts'
import {
  hasBusyConnections,
  hasLiveConnections,
} from '../../../real-code/inline/real-sockets/real-client-check.ts'
import { type RunningTest, readRealTimeMs } from '../running-test.ts'
import { GlobalFunctions } from './global-functions.ts'
import { enterSimulation, waitUntilQuiet } from './slice-environment.ts'
import { listRunningTests } from './test-runners.ts'

/** Unaffected by fake timers that a test installs later. */
const realSetImmediate = setImmediate

const sliceMinMs = 10
const sliceMaxMs = 1_000
/** A slice is this many times as long as the pause before it, which limits the cost of pauses. */
const slicePerPause = 20
/** Even near a deadline, a pause may wait a second for real connections. */
const deadlineMarginMs = 2_000

/** Real work, which ends a slice and must finish before the next. */
type Pause = () => Promise<void>

/** A `RunSequence` that may also yield a pause. */
// biome-ignore lint/suspicious/noConfusingVoidType: a `RunSequence` yields `void`.
export type PausingSequence<Result = void> = Generator<Pause | void, Result, void>

interface Call {
  readonly runs: object
  pause?: Pause | undefined
  readonly tests: readonly RunningTest[]
  /** Runs a slice in a new macrotask, if the call is then the first in the queue. */
  readonly scheduleSlice: (done: () => void) => void
  readonly reject: (error: unknown) => void
}

const queue: Call[] = []
let processing: Promise<void> | undefined

/**
 * Resolves with the result of `runs`, or rejects once its test has been cancelled.
 * @param tests Those that may be the caller.
 */
export function runInSlices<Result>(
  runs: PausingSequence<Result>,
  tests: readonly RunningTest[],
): Promise<Result> {
  const globals = new GlobalFunctions()
  let pausedAt: number | undefined
  const advance = () => {
    if (isCancelled(tests)) throw new Error('simulated() stopped, because its test was cancelled.')
    const now = readRealTimeMs()
    const length = Math.max(sliceMinMs, slicePerPause * (now - (pausedAt ?? now)))
    const endsAt = now + Math.min(sliceMaxMs, length)
    let step = runs.next()
    while (!step.done && !step.value && (readRealTimeMs() < endsAt || isDeadlineNear()))
      step = runs.next()
    pausedAt = readRealTimeMs()
    return step
  }
  return new Promise((resolve, reject) => {
    let settle: (() => void) | undefined
    const finish = (report: () => void) => {
      settle = () => {
        report()
        queue.shift()
      }
      // One more pause lets pools drop the keep-alive connections that expired during the slice.
      if (isDeadlineNear() || !hasLiveConnections()) settle()
    }
    const runSlice = () => {
      // The caller must not resume as the client of a connection that it opened before the call.
      if (settle !== undefined) return suspendCauses(settle)
      try {
        const isFirstSlice = pausedAt === undefined
        // Other code has begun a request since the wait, and the guard would suspect it.
        if (!isFirstSlice && !isDeadlineNear() && hasBusyConnections()) return
        const step = globals.keepDuring(() => enterSimulation(advance, isFirstSlice))
        if (step.done) finish(() => resolve(step.value))
        else call.pause = step.value ?? undefined
      } catch (error) {
        finish(() => call.reject(error))
      }
    }
    const call: Call = {
      runs,
      tests,
      // Bound, so that the runs see their caller's `AsyncLocalStorage`.
      scheduleSlice: AsyncResource.bind((done: () => void) =>
        realSetImmediate(() => {
          if (queue[0] === call) runSlice()
          done()
        }),
      ),
      reject(error) {
        runs.return(undefined as never)
        reject(error)
      },
    }
    queue.push(call)
    if (processing === undefined) processing = processQueue()
  })
}

/** Lists the `runs` whose promise has not settled, unless their test has been cancelled. */
export function listPendingRuns(): object[] {
  return queue.filter(({ tests }) => !isCancelled(tests)).map(({ runs }) => runs)
}

async function processQueue(): Promise<void> {
  while (queue.length > 0)
    try {
      // A client that was just created opens its socket in a later tick.
      await new Promise((proceed) => realSetImmediate(proceed))
      await queue[0]!.pause?.()
      await waitUntilQuiet(() => hasConcurrentTest() && !isDeadlineNear())
      // No timer fires between immediates that are scheduled together.
      await Promise.all(queue.map(({ scheduleSlice }) => new Promise<void>(scheduleSlice)))
    } catch (error) {
      queue.shift()?.reject(error)
    }
  processing = undefined
}

/** Any of several concurrent tests may be the caller, so none may still be running. */
function isCancelled(tests: readonly RunningTest[]): boolean {
  const statuses = tests.map((test) => test.getStatus())
  return statuses.includes('cancelled') && !statuses.includes('running')
}

/** Whether some running test is not waiting for `simulated`. */
function hasConcurrentTest(): boolean {
  return listRunningTests().filter((test) => test.getStatus() === 'running').length > queue.length
}

function isDeadlineNear(): boolean {
  const horizon = readRealTimeMs() + deadlineMarginMs
  return queue.some(({ tests }) =>
    tests.some((test) => test.deadline < horizon && test.getStatus() === 'running'),
  )
}
