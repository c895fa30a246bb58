import { AsyncResource } from 'node:async_hooks'
import { promiseHooks } from 'node:v8'
import { activeSample } from '../../../platform/progress/event-sample.ts'
import { getErrorMessage, InternalError, UsageError } from '../../../simulator/kernel/errors.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'
import { formatTime, type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { TimerIdentity, TimerRequest } from '../../../simulator/node/timer-identity.ts'
import type { LocalOperation } from '../../../simulator/simulation/calls/local-calls.ts'
import { formatFiredTimer } from '../../shared/describe/timer-text.ts'
import { ContinuationCounter } from '../../shared/loop/continuation-counter.ts'
import { startLocalWork } from '../../shared/loop/local-work.ts'
import { WakeUps } from '../../shared/loop/wake-ups.ts'
import { mayExit, notePossibleExit, noteSwallowedError } from '../../shared/swallowed-errors.ts'
import { getDescriber, type NodeDescriber } from '../report/node-describer.ts'
import { findUndiciAdvice } from '../run/early-undici.ts'
import { isFailedCheck } from '../run/failed-assertions.ts'
import { getActiveOwner, getCurrentOwner, type Owner, runWithOwner } from '../run/ownership.ts'
import type { RunState } from '../run/run-state.ts'
import {
  type CapturedStack,
  captureStack,
  formatFrame,
  listUserAndPackageFrames,
} from '../stack-frames.ts'
import type { ErrorListeners } from './error-listeners.ts'
import { LateWakeUp, type TimerTimes } from './late-wake-up.ts'
import { isSkipSignal } from './skip-signal.ts'

const pollingIterationsMin = 100

/** Enough for a short chain of `setImmediate`. */
const immediatesTime = ms(1)

/** The name of the timers that only resume code which was waiting. Explanations leave them out. */
export const wakeUpTimer = 'resume'

export const importOrderAdvice =
  "Import lightcone/inline before that code, or add setupFiles: ['lightcone/inline'] to the test options in vitest's config."

/** For what only programs simulate: files, UDP, DNS and signals. */
export const programAdvice =
  'Do real work before simulated(), or run the code with program() from lightcone/host, which simulates that. Its option modules can give the program a fake (see docs/fakes.md#give-a-program-a-fake).'

/** For what nothing simulates, such as processes and threads. */
export const realWorldAdvice =
  'Do real work before simulated(), or replace the code that does it with a mock or a sim.fake (see docs/recipes/mocks.md).'

/** Some clients, such as faye's, have a `then` method that waits for their first request. */
export const thenableAdvice =
  'A result with a then method is awaited; return such a client as { client }.'

interface PendingTimer extends TimerTimes {
  readonly callback: () => void
  /** The function that was given to `setTimeout` or the like. */
  readonly userCallback: object | undefined
  /** Carries the `AsyncLocalStorage` values of the code that set the timer. */
  readonly scope: AsyncResource
  /** Where it was set; captured only for explanations. */
  readonly origin: CapturedStack | null
}

/**
 * An async node (ordinary async code inside `simulated()`) from one start until its next crash. A
 * crash cancels the node's timers and makes its pending calls unreachable, so nothing ever settles
 * the promises that its code is awaiting.
 */
export class Incarnation implements Owner {
  readonly run: RunState
  readonly instance: NodeInstance
  readonly counter: ContinuationCounter
  /** Collects the node's actions while a run is being explained; otherwise `undefined`. */
  readonly describer: NodeDescriber | undefined
  /** The monotonic clock at the start, in µs. */
  readonly startedAt: Micros
  /** The result of the node's function; `null` until that has returned. */
  result: { readonly value: unknown } | null = null
  messageHandler: ((message: unknown, from: string) => unknown) | null = null
  errorListeners: ErrorListeners | null = null
  /** The callbacks that await a reply, by call id. */
  readonly calls = new Map<number, (reply: unknown) => void>()
  /** The ends of its unfinished promise chains. Tracked only for the test body. */
  continuations: Set<object> | null = null
  /** The pending sleeps and calls that nothing awaits. Tracked only for the test body. */
  unawaited: Set<object> | null = null
  /** The timers and sockets that would keep a real process alive, except intervals. */
  refCount = 0
  /** Its running intervals. */
  intervalCount = 0
  /** Its uses of `send` that no message to its handler has followed yet, one for each. */
  unansweredCount = 0
  /** The `eventCount` at which it first set a message handler. */
  firstHandlerEvent: number | undefined
  /** The recipient and the time of its latest `send`. */
  lastSend: { readonly to: string; readonly at: Micros } | undefined
  eventCount = 0
  /** Clock reads during the current event, to detect busy-waiting. */
  clockReads = 0
  /** Whether a `deploy` has sent it SIGTERM. */
  hasReceivedTermination = false
  /** Whether it has exited since then. The engine stops it after the current event. */
  hasExited = false
  /** Whether a crash only suspends its code until `resume`, as for a fake. */
  isDurable = false
  protected readonly refusalReason: string = ', which an inline test cannot reproduce'
  private crashCount: number
  private readonly timers = new Map<string, PendingTimer>()
  /** Timers without delay, which may be set by other nodes and so carry no async scope. */
  private readonly wakeUps = new Map<string, () => void>()
  private readonly lateWakeUp: LateWakeUp | null
  private timerCount = 0
  /** Its calls of `setImmediate` since it set any other timer. */
  private immediateStreak = 0

  constructor(run: RunState, instance: NodeInstance) {
    this.run = run
    this.instance = instance
    this.counter = new ContinuationCounter(instance.environment)
    this.describer = getDescriber(instance)
    this.describer?.noteStart(this)
    this.crashCount = instance.incarnation
    this.startedAt = instance.ctx.steadyNow
    const wakeUps = WakeUps.create(instance)
    this.lateWakeUp =
      wakeUps &&
      new LateWakeUp(wakeUps, {
        runAfter: (delay, callback) => this.wake(() => this.wake(callback), wakeUpTimer, delay),
        countEvents: () => this.eventCount,
        fireAgain: (name, key) => instance.ctx.after(0, name, key),
      })
  }

  get name(): string {
    return this.instance.id
  }

  get isAlive(): boolean {
    return this.instance.incarnation === this.crashCount && !this.run.isOver
  }

  /** Whether it is in a long loop of `setImmediate`. */
  get isPolling(): boolean {
    return this.immediateStreak > pollingIterationsMin
  }

  /** Each promise refers to its owner, which would otherwise be printed with the whole run. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return '[internal]'
  }

  /** Sets a virtual timer, and returns a function that cancels it. */
  setTimer(
    name: string,
    delay: Micros,
    callback: () => void,
    duration?: Micros,
    userCallback?: object,
  ): () => void {
    const key = `${++this.timerCount}`
    const { ctx } = this.instance
    if (name === 'sim.sleep' && delay === 0) this.counter.addWakeUp()
    this.immediateStreak = name === 'setImmediate' ? this.immediateStreak + 1 : 0
    const origin = this.describer?.captureOrigin(name === 'setInterval') ?? null
    this.describer?.noteTimerSet(key, name, delay, origin)
    activeSample?.noteTimer(this.instance, name)
    this.timers.set(key, {
      name,
      delay,
      duration,
      dueAt: this.instance.environment.now + delay,
      callback,
      userCallback,
      scope: new AsyncResource('VirtualTimer'),
      origin,
    })
    if (this.isAlive) ctx.after(delay, name, key)
    this.lateWakeUp?.addTimer(this.timers.get(key)!)
    return () => {
      if (!this.timers.delete(key) || !this.isAlive) return
      ctx.cancel(name, key)
      this.describer?.noteTimerEnd(key, 'cancelled')
    }
  }

  /** Names the timer that is being set, by the source text of its callback. */
  identifyTimer({ name, key }: TimerRequest): TimerIdentity {
    const timer = this.timers.get(key)
    if (timer === undefined) return { name, role: 'wake-up' }
    if (timer.userCallback === undefined) return { name, role: 'wait' }
    const source = Function.prototype.toString.call(timer.userCallback)
    // A bound function has no source text.
    const ownName = Object.getOwnPropertyDescriptor(timer.userCallback, 'name')?.value
    // A report cannot see how far the body has got, so each of its sleeps is distinct.
    const role = this.instance.spec.definition.isDriver ? 'wait' : 'callback'
    return { name: `${name} ${ownName} ${hashText(source)}`, role }
  }

  /** Sets the timer of `sim.sleep`. Under `early-timers`, it still follows those that it outlasts. */
  sleep(duration: Micros, callback: () => void): void {
    const { environment, runtimeFaults } = this.instance
    const exactEnd = environment.now + duration
    let end = exactEnd
    if (runtimeFaults?.includes('early-first-timers'))
      for (const timer of this.timers.values())
        if (timer.dueAt - timer.delay + (timer.duration ?? Infinity) <= exactEnd)
          end = Math.max(end, timer.dueAt)
    this.setTimer('sim.sleep', end - environment.now, callback, duration)
  }

  /** Returns how long ago its latest pending timeout or interval was set, in µs. */
  getLatestTimerAge(): Micros {
    let setAt = -Infinity
    for (const { name, dueAt, delay } of this.timers.values())
      if (name === 'setTimeout' || name === 'setInterval') setAt = Math.max(setAt, dueAt - delay)
    return this.instance.environment.now - setAt
  }

  /** Returns the time in µs at which its last pending `sim.sleep` ends; 0 if it has none. */
  findSleepEnd(): Micros {
    const sleeps = [...this.timers.values()].filter(({ name }) => name === 'sim.sleep')
    return sleeps.reduce((end, { dueAt }) => Math.max(end, dueAt), 0)
  }

  /** Returns the delays of its pending timeouts and sleeps, in µs. */
  listTimeouts(): Micros[] {
    const isTimeout = ({ name }: PendingTimer) => name === 'setTimeout' || name === 'sim.sleep'
    return [...this.timers.values()].filter(isTimeout).map(({ delay }) => delay)
  }

  /** Sets a timer for work on another thread, which `races()` may delay. */
  scheduleWork(operation: LocalOperation, timer: string, latency: Micros, run: () => void): void {
    const { delay, finish } = startLocalWork(this.instance, operation, run)
    this.setTimer(timer, latency + delay, finish)
  }

  /** Runs `callback` in a new event of this node, by default at the current time. */
  wake(callback: () => void, name = wakeUpTimer, delay: Micros = 0): void {
    if (!this.isAlive && !this.isDurable) return
    const key = `${++this.timerCount}`
    this.counter.addWakeUp()
    if (this.isAlive) this.instance.ctx.after(delay, name, key)
    this.wakeUps.set(key, callback)
  }

  /** Runs `callback` at once if the current event is this node's, and otherwise in a new one. */
  runInOwnEvent(callback: () => void): void {
    if (getActiveOwner() === this) runWithOwner(this, callback)
    else this.wake(callback)
  }

  /** Continues a durable node after its restart, with the timers that its crash has cancelled. */
  resume(): void {
    const { ctx, environment, incarnation } = this.instance
    this.crashCount = incarnation
    this.hasReceivedTermination = this.hasExited = false
    for (const key of this.wakeUps.keys()) ctx.after(0, wakeUpTimer, key)
    for (const [key, { name, dueAt }] of this.timers)
      ctx.after(Math.max(0, dueAt - environment.now), name, key)
  }

  fireTimer(name: string, key: string): void {
    const wakeUp = this.wakeUps.get(key)
    const timer = this.timers.get(key)
    if (timer !== undefined && this.lateWakeUp?.postpone(key, timer)) {
      this.describer?.setEventCause(`${this.name} has yet to wake`, null)
      this.describer?.markAsWakeUp()
      return
    }
    this.wakeUps.delete(key)
    this.timers.delete(key)
    wakeUp?.()
    if (timer === undefined) return
    this.describer?.noteTimerEnd(key, 'fired', timer.userCallback)
    this.describer?.noteTimer(
      name === 'socket'
        ? `${this.name} handles a socket event`
        : `${this.name}: ${formatFiredTimer(name, formatTime(timer.delay), timer.userCallback)}`,
      timer.origin,
    )
    this.describer?.noteSleepEnd(name, timer.origin)
    if (name === 'socket') this.describer?.markAsWakeUp()
    timer.scope.runInAsyncScope(timer.callback)
  }

  /** Removes the pending timers of one name, and returns their callbacks. */
  *takeTimers(name: string): Iterable<() => void> {
    for (const [key, timer] of [...this.timers])
      if (timer.name === name && this.timers.delete(key))
        yield () => timer.scope.runInAsyncScope(timer.callback)
  }

  fail(error: unknown): void {
    const { run } = this
    // Code that goes on after `process.exit` would not have run.
    if (this.hasExited) return
    const swallowed = this.errorListeners?.latest
    // Like a usage error, it ends the test, and is no failure to shrink and save.
    if (isSkipSignal(error)) run.refuse(error as UsageError)
    else if (swallowed && swallowed.error === error && mayExit(this.instance)) run.failByExit(error)
    else run.fail(error)
  }

  onUncaught(error: unknown, promise?: object): void {
    if (this.hasExited) return
    const isFatal = isFailedCheck(this.run, error) || error instanceof InternalError
    const listeners = isFatal ? null : this.errorListeners
    if (promise !== undefined && !isFatal) this.describer?.addEffect('has an unhandled rejection')
    try {
      if (runWithOwner(this, () => listeners && this.callListeners(listeners, error, promise)))
        this.describer?.addEffect(`its listener on process gets "${getErrorMessage(error)}"`)
      else this.fail(error)
    } catch (listenerError) {
      // Node.js passes on the error of a rejection's listener, which often just rethrows.
      if (promise !== undefined && listeners?.listenerCount('unhandledRejection'))
        this.onUncaught(listenerError)
      else this.fail(listenerError)
    }
  }

  /** Returns whether the node goes on. If the listeners have started work, it may still exit. */
  private callListeners(listeners: ErrorListeners, error: unknown, promise?: object): boolean {
    const { run, instance, timerCount } = this
    const wasListening = listeners.isNodeListening()
    let promiseCount = 0
    const stopCounting = promiseHooks.onInit(() => promiseCount++)
    try {
      if (!listeners.deliver(error, promise)) return false
    } finally {
      stopCounting()
    }
    if (!run.isOver && run.phase !== 'awaiting-exits') noteSwallowedError(this.name, error)
    if (run.phase !== 'body' && run.phase !== 'returned') return true
    const newTimers = [...this.timers].filter(([key]) => Number(key) > timerCount)
    const isShuttingDown = listeners.hasSetExitCode || wasListening !== listeners.isNodeListening()
    const hasTimer = newTimers.some(([, { name }]) => name !== 'setImmediate')
    if (isShuttingDown || hasTimer || promiseCount > 0) notePossibleExit(instance, this)
    else if (newTimers.length > 0) notePossibleExit(instance, this, immediatesTime)
    return true
  }

  onEndlessLoop(error: Error): void {
    if (!this.hasExited) this.run.fail(error)
  }

  /**
   * Makes the test fail with a usage error, even if the caller catches the returned error.
   * @param action What the node did, in the past tense.
   * @param origin Where it did so.
   */
  refuse(action: string, advice: string, origin = captureStack()): UsageError {
    const frames = listUserAndPackageFrames(origin)
    // For vitest's functions, name the line that called them.
    const location = formatFrame(
      frames.find((frame) => !/node_modules[\\/]@?vitest[\\/]/.test(frame)),
    )
    const error = new UsageError(
      `'${this.name}' ${action}${location === null ? '' : ` at ${location}`}${this.refusalReason}. ${advice}`,
    )
    error.stack = [`${error.name}: ${error.message}`, ...frames].join('\n')
    return this.run.refuse(error)
  }

  /**
   * Called when the node creates a real timer or starts real I/O; `type` is its async resource's.
   */
  onLeak(type: string): void {
    if (type === 'Timeout' || type === 'Immediate')
      this.refuse(
        'set a real timer',
        `The code saved the timer function when it was loaded. ${importOrderAdvice}`,
      )
    else if (/^(RANDOMBYTES|SCRYPT|PBKDF2|CHECKPRIME)REQUEST$/.test(type))
      this.refuse(
        `started real asynchronous work (${type})`,
        findUndiciAdvice() ??
          `The code saved a function of crypto when it was loaded. ${importOrderAdvice}`,
      )
    // An algorithm of `crypto.subtle` that is not simulated has these types too.
    else if (/^(DERIVEBITS|KEYGEN|KEYPAIRGEN|SIGN|VERIFY)REQUEST$/.test(type))
      this.refuse(
        `started real asynchronous work (${type})`,
        `The code may have saved a function of crypto when it was loaded. ${importOrderAdvice} If that does not help: ${realWorldAdvice}`,
      )
    else if (type === 'PerformanceObserver')
      this.refuse('created an entry for a PerformanceObserver', 'Use performance.getEntries().')
    else if (type === 'TCPWRAP' || type === 'TLSWRAP')
      this.refuse('created a real socket', `Use net.connect or tls.connect. ${importOrderAdvice}`)
    else this.refuse(`started real asynchronous work (${type})`, realWorldAdvice)
  }

  /** Called before this node's code runs during an event of `active`. */
  onResume(active: Incarnation): void {
    if (active.run.isOver) {
      if (this.instance.incarnation === this.crashCount) this.run.foreignResumeCount++
    } else if (this.run !== active.run)
      active.refuse(
        'woke code that an earlier run left waiting',
        'Something outlives a run, such as a queue or a lock in a module. Create it inside the test body.',
      )
    else if (!this.isAlive && !this.isDurable)
      active.refuse(
        `woke code of '${this.name}' after that node had crashed`,
        'The two share a promise or a queue. Give each node its own, and use messages or handle.run between them.',
      )
  }
}

/**
 * Returns the node whose code is running; `null` outside inline nodes.
 * @throws UsageError if a node has woken code that belongs to no node.
 */
export function findCurrentNode(): Incarnation | null {
  // `current` owns the running code; `active` is the node whose event is being handled.
  const current = getCurrentOwner() as Incarnation | null
  const active = getActiveOwner() as Incarnation | null
  if (current !== null || active === null) return current
  throw active.refuse(
    'woke async code that was started outside simulated()',
    'Create objects with background loops inside the test body or a node.',
  )
}
