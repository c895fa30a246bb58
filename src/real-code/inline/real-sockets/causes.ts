// Follows, outside `simulated()`, what has caused the running code: a real connection, or a run
// that left a callback behind. This is how a client's next socket is linked to its last one.
//
// Timers and I/O inherit the connection of the code that started them. A promise callback inherits
// it only if an event of the same connection also woke the callback. So a client's retry loop keeps
// its connection, while a test that opened one loses it when it awaits `simulated()`.
//
// The async hook that does this makes each `await` several times slower, so it is on only while
// something with a cause can still run. Any promise that a run has left pending may be resolved from
// outside, so after a test a much cheaper hook waits for that, and then enables the async hook.

import { AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks'
import { clearInterval, setInterval } from 'node:timers'
import { types } from 'node:util'
import v8 from 'node:v8'
import { getOwner, hasLeakedIo, isTrackingOwners } from '../run/ownership.ts'
import { isTimerPending, listActiveHandles, listActiveRequests } from './node-internals.ts'
import type { RealConnection } from './real-connection.ts'

interface ConnectionCause {
  readonly connection: RealConnection
  /** Whether the code merely follows the call that opened it, and so may be the test's own. */
  readonly isCaller: boolean
}

/** `'run'` stands for code of a run that has ended. */
type Cause = ConnectionCause | 'run' | undefined

const causes = new WeakMap<object, Cause>()
const outerCauses: Cause[] = []
let currentCause: Cause
/** The cause of the latest callback that was not a promise's, which woke those that follow it. */
let eventCause: Cause

/** Unaffected by fake timers that a test installs later. */
const realTimers = { setInterval, clearInterval, queueMicrotask }
const idleCheckIntervalMs = 100

const openConnections = new Set<RealConnection>()
const causedTimers = new Set<object>()
/** Such code may wait for anything, so the async hook then stays on. */
let hasResumedRun = false
/** Set while the async hook is on. */
let idleCheck: NodeJS.Timeout | undefined
let stopWatchingRuns = () => {}

const hook = createHook({
  init(_id, type, _triggerId, resource) {
    if (currentCause === undefined || type.endsWith('SERVERWRAP')) return
    causes.set(resource, currentCause)
    if (type === 'Timeout' || type === 'Immediate') causedTimers.add(resource)
    if (type === 'Timeout' && currentCause !== 'run')
      currentCause.connection.addTimer(resource as NodeJS.Timeout)
  },
  before() {
    const resource = executionAsyncResource()
    const cause = getOwner(resource) === undefined ? causes.get(resource) : 'run'
    outerCauses.push(currentCause)
    if (!types.isPromise(resource)) {
      currentCause = cause
      // A tick belongs to the event that is being handled.
      if (cause !== undefined || !('callback' in resource)) eventCause = cause
    } else currentCause = cause === 'run' || isSameClient(cause, eventCause) ? cause : undefined
  },
  after() {
    currentCause = outerCauses.pop()
  },
})

function enableHook(): void {
  idleCheck ??= realTimers.setInterval(updateHook, idleCheckIntervalMs).unref()
  hook.enable()
}

function disableHook(): void {
  hook.disable()
  realTimers.clearInterval(idleCheck)
  idleCheck = currentCause = eventCause = undefined
  outerCauses.length = 0
}

function updateHook(): void {
  for (const timer of causedTimers) if (!isTimerPending(timer)) causedTimers.delete(timer)
  const isNeeded =
    hasResumedRun ||
    hasLeakedIo ||
    openConnections.size > 0 ||
    causedTimers.size > 0 ||
    listActiveRequests().some((request) => causes.has(request)) ||
    listActiveHandles().some((owner) => causes.has(Reflect.get(owner, '_handle')))
  if (isNeeded) enableHook()
  else disableHook()
  // A destroyed socket counts once more, because its client may not have seen `close` yet.
  for (const connection of openConnections)
    if (connection.socket.destroyed) openConnections.delete(connection)
}

function followResumedRun(): void {
  hasResumedRun = true
  stopWatchingRuns()
  enableHook()
}

/** Waits for a promise callback that a run has left behind. */
function watchRuns(): void {
  stopWatchingRuns = v8.promiseHooks.onBefore((promise) => {
    if (getOwner(promise) === undefined || isTrackingOwners()) return
    followResumedRun()
    currentCause = 'run'
  }) as () => void
}

/** Notices when a callback runs that a run has bound to an `AsyncResource`. Call it once. */
export function watchBoundCallbacks(): void {
  const { prototype } = AsyncResource
  prototype.runInAsyncScope = new Proxy(prototype.runInAsyncScope, {
    apply(original, resource, args) {
      if (!isTrackingOwners() && getOwner(resource) !== undefined) followResumedRun()
      return Reflect.apply(original, resource, args)
    },
  })
}

function isSameClient(first: Cause, second: Cause): boolean {
  return (
    typeof first === 'object' &&
    typeof second === 'object' &&
    first.connection.group === second.connection.group
  )
}

export const isCausedByRun = (): boolean => currentCause === 'run'

/** Lets the rest of the running callback, and the work that it starts, have no cause. */
export function clearCause(): void {
  currentCause = undefined
}

/** Returns the connection whose client or caller is running, if any. */
export function findRelatedConnection(): RealConnection | undefined {
  return typeof currentCause === 'object' ? currentCause.connection : undefined
}

/** Returns the connection whose client is running, if any. */
export function findCausingConnection(): RealConnection | undefined {
  if (typeof currentCause !== 'object') return undefined
  const { connection, isCaller } = currentCause
  return isCaller && !connection.predatesTest ? undefined : connection
}

/** Attributes `open`, and the rest of the running callback, to a new connection. */
export function openConnection<Result>(connection: RealConnection, open: () => Result): Result {
  if (currentCause === 'run') return open()
  const wasHookOn = idleCheck !== undefined
  enableHook()
  // No `after` ends the cause of a promise callback that began without the hook.
  if (!wasHookOn) realTimers.queueMicrotask(() => outerCauses.fill(undefined))
  openConnections.add(connection)
  const isCaller = findCausingConnection() === undefined
  currentCause = { connection, isCaller: false }
  try {
    return open()
  } finally {
    currentCause = eventCause = { connection, isCaller }
  }
}

/** Attributes the events of a socket's native handle to a connection. */
export function attributeHandle(handle: object, connection: RealConnection): void {
  causes.set(handle, { connection, isCaller: false })
  openConnections.add(connection)
}

/** Runs a client's callback as if an event of its connection had called it. */
export function runAsEventOf(connection: RealConnection, callback: () => void): void {
  const outerCause = currentCause
  if (outerCause !== 'run') currentCause = eventCause = { connection, isCaller: false }
  try {
    callback()
  } finally {
    currentCause = outerCause
  }
}

/**
 * Runs the synchronous runs of a test at full speed, and follows causes from then on.
 * @param followsConnections False in the hermetic mode, in which only a run matters as a cause.
 */
export function suspendCauses<Result>(work: () => Result, followsConnections = true): Result {
  disableHook()
  stopWatchingRuns()
  try {
    return work()
  } finally {
    if (followsConnections || hasResumedRun || hasLeakedIo) updateHook()
    if (!hasResumedRun) watchRuns()
  }
}
