// Tracks which node the running code belongs to. Nodes share one JavaScript realm and its native
// promises, so an `async_hooks` hook tags every promise and tick with its creator, and restores
// that owner when the callback runs. Invariant: a slice of runs happens synchronously inside one
// macrotask, so no real timer or I/O callback can interleave with it, and any other kind of async
// resource that a node creates is a leak into the real world.

import {
  AsyncLocalStorage,
  AsyncResource,
  createHook,
  executionAsyncResource,
} from 'node:async_hooks'
import { clearImmediate, clearTimeout } from 'node:timers'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import type { ContinuationCounter } from '../../shared/loop/continuation-counter.ts'
import { captureStack } from '../stack-frames.ts'
import { isDrawingMasks } from './early-undici.ts'
import { discardMicrotasks, drainMicrotasks, isDiscarding } from './microtasks.ts'

/** The owner of running code: a node between one start and the next crash. */
export interface Owner {
  /** Counts the callbacks that run during the owner's events. */
  readonly counter: ContinuationCounter
  /** Fails the run, because those callbacks form an endless loop. */
  onEndlessLoop(error: Error): void
  /** Fails the run with an error that the owner's code threw and did not catch. */
  fail(error: unknown): void
  /** Like `fail`, unless the owner has a listener for it. An unhandled rejection has a `promise`. */
  onUncaught(error: unknown, promise?: object): void
  /** Reports a real timer or real I/O of the owner. `type` is that of its async resource. */
  onLeak(type: string): void
  /** Called before one of the owner's callbacks runs during an event of `activeOwner`. */
  onResume(activeOwner: this): void
}

/** The async resources that involve no real event. Node's HTTP parser has the last two. */
const synchronousTypes = new Set([
  'PROMISE',
  'TickObject',
  'BLOBREADER',
  'ZLIB',
  'HTTPINCOMINGMESSAGE',
  'HTTPCLIENTREQUEST',
])

const ownerKey = Symbol('lightcone.owner')
type Resource = { [ownerKey]?: Owner }

/** Carries the owner to the callbacks that V8 runs without a hook. See `unhooked-callbacks.ts`. */
export const unhookedOwner = new AsyncLocalStorage<Owner>()

/** The owner of the code that is running now; `undefined` in a callback that has had no hook. */
let currentOwner: Owner | null | undefined = null
/** The owner whose event is being handled, which may wake the code of others. */
let activeOwner: Owner | null = null
let areLeaksIgnored = false
let isTracking = false
/** Whether a node has ever started real I/O, whose callback runs after the test. */
export let hasLeakedIo = false
const outerOwners: (Owner | null | undefined)[] = []
/** Cancel the real timers that nodes have set. */
const leakedTimers: (() => void)[] = []
/** Run when the current event has no callbacks left. */
const finalCallbacks: (() => void)[] = []
/** Run when tracking ends, after each slice of runs. */
export const cleanups: (() => void)[] = []

export const getCurrentOwner = (): Owner | null =>
  currentOwner === undefined ? (unhookedOwner.getStore() ?? null) : currentOwner

export const getActiveOwner = (): Owner | null => activeOwner

/** Whether the runs of a test are in progress. */
export const isTrackingOwners = (): boolean => isTracking

/** Returns the creator of a promise; `undefined` if it was created outside all nodes. */
export const getOwner = (promise: object): Owner | undefined => (promise as Resource)[ownerKey]

const hook = createHook({
  init(_id, type, _triggerId, resource) {
    activeOwner?.counter.sampleStack()
    if (isDiscarding && type === 'TickObject') Object.assign(resource, { callback() {} })
    const owner = getCurrentOwner()
    if (owner === null) return
    ;(resource as Resource)[ownerKey] = owner
    noteUnhookedCallback()
    if (synchronousTypes.has(type) || resource instanceof AsyncResource) return
    // Cancelling this immediate would silence every observer for the life of the process.
    if (type === 'Immediate' && captureStack().stack?.includes('node:internal/perf/observe'))
      return owner.onLeak('PerformanceObserver')
    if (type === 'Timeout') leakedTimers.push(() => clearTimeout(resource as NodeJS.Timeout))
    if (type === 'Immediate') leakedTimers.push(() => clearImmediate(resource as NodeJS.Immediate))
    if (areLeaksIgnored || (type === 'RANDOMBYTESREQUEST' && isDrawingMasks())) return
    hasLeakedIo ||= type !== 'Timeout' && type !== 'Immediate'
    owner.onLeak(type)
  },
  before() {
    outerOwners.push(currentOwner)
    if (activeOwner === null) return
    countContinuation(activeOwner)
    const owner = getOwner(executionAsyncResource())
    currentOwner = owner ?? currentOwner ?? null
    if (owner !== activeOwner) owner?.onResume(activeOwner)
  },
  after() {
    currentOwner = outerOwners.length > 0 ? outerOwners.pop() : null
  },
})

/** Does the work of `before` for a callback without a hook, at each sign that it runs. */
export function noteUnhookedCallback(): void {
  if (currentOwner !== undefined || activeOwner === null) return
  countContinuation(activeOwner)
  if (getCurrentOwner() !== activeOwner) getCurrentOwner()?.onResume(activeOwner)
}

function countContinuation(owner: Owner): void {
  const loopError = owner.counter.add()
  if (loopError !== null) owner.onEndlessLoop(loopError)
  // A tick that was already queued may start the loop again.
  if (loopError !== null || isDiscarding) discardMicrotasks()
}

/** Whether the running code is in a loop that is too long to capture its stack traces. */
export const isInLongLoop = (): boolean => activeOwner?.counter.isInLongLoop === true

/** Runs `callback` as `owner`, and then all the promise callbacks that it made ready. */
export function runAsOwner(owner: Owner, callback: () => void): void {
  activeOwner = owner
  currentOwner = owner
  try {
    callback()
  } catch (error) {
    owner.fail(error)
  }
  currentOwner = undefined
  try {
    drainMicrotasks()
    while (finalCallbacks.length > 0) finalCallbacks.shift()!()
  } finally {
    finalCallbacks.length = 0
    activeOwner = null
    currentOwner = null
  }
}

/** Runs synchronous work of the current owner after all the promise callbacks of this event. */
export function runAtEndOfEvent(work: () => void): void {
  const owner = getCurrentOwner()
  finalCallbacks.push(() => runWithOwner(owner, work))
}

/** Runs synchronous code of `owner` in the middle of the current event, whichever node has it. */
export function runWithOwner<Result>(owner: Owner | null, work: () => Result): Result {
  const outer = currentOwner
  currentOwner = owner
  try {
    return work()
  } finally {
    currentOwner = outer
  }
}

/** Binds `work` to the current values of `AsyncLocalStorage`, but not to the current owner. */
export function bindAsyncContext<Result>(work: () => Result): () => Result {
  const scope = runWithOwner(null, () => new AsyncResource('VirtualCall'))
  return () => scope.runInAsyncScope(work)
}

/** Runs synchronous code of `current`, as a part of an event of `active`. */
export function runWithOwners<Result>(
  current: Owner | null,
  active: Owner | null,
  work: () => Result,
): Result {
  const owners = [currentOwner, activeOwner] as const
  currentOwner = current
  activeOwner = active
  try {
    return work()
  } finally {
    ;[currentOwner, activeOwner] = owners
  }
}

/** Runs the simulator's own synchronous work in the middle of a node's code. */
export function runOutsideNodes<Result>(work: () => Result): Result {
  return runWithOwners(null, null, () => withoutDeterminismGuard(work))
}

export function cancelLeakedTimers(): void {
  for (const cancel of leakedTimers.splice(0)) cancel()
}

/** Runs synchronous work that is deterministic, although it creates a native async resource. */
export function ignoreLeaks<Result>(work: () => Result): Result {
  const wereIgnored = areLeaksIgnored
  areLeaksIgnored = true
  try {
    return work()
  } finally {
    areLeaksIgnored = wereIgnored
  }
}

/** Runs `work` with owners tracked, and with unhandled rejections sent to their owners. */
export function trackOwners<Result>(work: () => Result): Result {
  const listeners = process.listeners('unhandledRejection')
  const onUnhandled = (error: unknown, promise: object) =>
    (getOwner(promise) ?? activeOwner)?.onUncaught(error, promise)
  // Without a listener, Node.js prints a warning for each rejection that is handled too late.
  const onHandledLate = () => {}
  process.removeAllListeners('unhandledRejection')
  process.on('unhandledRejection', onUnhandled).on('rejectionHandled', onHandledLate)
  hook.enable()
  isTracking = true
  try {
    return work()
  } finally {
    for (const cleanup of cleanups) cleanup()
    cleanups.length = 0
    cancelLeakedTimers()
    hook.disable()
    isTracking = false
    outerOwners.length = 0
    process.off('unhandledRejection', onUnhandled).off('rejectionHandled', onHandledLate)
    for (const listener of listeners) process.on('unhandledRejection', listener)
  }
}
